package io.omnisql.omnipaxos.simulation;

import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output;
import org.jspecify.annotations.Nullable;

/** An injected bug, which tests the checkers. By default each method changes nothing. */
interface Mutation {
    /** No bug. */
    Mutation NONE = new Mutation() {};

    /** Changes an output of the core. */
    default Output output(NodeId node, Output output) {
        return output;
    }

    /** Changes a message, or drops it by returning null. */
    default @Nullable Message delivered(NodeId from, NodeId to, Message message) {
        return message;
    }

    /** Returns a forged answer of {@code to}, or null to send the message. */
    default @Nullable Message forgedAnswer(NodeId to, Message message) {
        return null;
    }

    /** Whether the disk reports writes as durable immediately. */
    default boolean liesAboutDurability() {
        return false;
    }

    /**
     * Whether only visible results are checked (decided logs, outcomes, reads, stable state), not the internal rules of
     * the protocol.
     */
    default boolean isJudgedByOutcomes() {
        return false;
    }
}
