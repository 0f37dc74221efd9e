package io.omnisql.node.session.leader;

import io.omnisql.node.postgres.protocol.ProtocolViolation;
import io.omnisql.node.session.wire.Frames;
import io.omnisql.node.session.wire.Messages;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * The messages that the client's node and the leader's node add to PostgreSQL's protocol. Their type is one that PostgreSQL never sends
 * and that the node refuses from clients.
 */
public sealed interface Control {
    /** The type of all control messages. The first byte of the body tells which one it is. */
    char TYPE = '#';

    /** Client's node to leader's node, first message: opens a session in this term with this StartupMessage. */
    record Open(long term, Buffer startup) implements Control {}

    /** Client's node to leader's node, only message: cancels the statement of a PostgreSQL backend. */
    record CancelBackend(long term, CancelKey key) implements Control {}

    /** Any node to the client's node, only message: passes on a client's CancelRequest. */
    record CancelSession(CancelKey key) implements Control {}

    /**
     * Client's node to leader's node, before a client's request or a later part of it.
     *
     * @param timeout how long the request may wait for a majority
     * @param watchId the id that the request's transaction logs with its result; empty for none
     */
    record Start(Set<Demand> demands, Duration timeout, String watchId) implements Control {}

    /** Leader's node to client's node, before ReadyForQuery: this applied index covers all that the request has written or read. */
    record Applied(long index) implements Control {}

    /**
     * Leader's node to client's node, last message: the session is lost.
     *
     * @param hadNoEffect whether a request that has no answer yet has certainly committed nothing
     * @param isStalled whether the reason is that the request has waited too long for a majority
     */
    record Lost(boolean hadNoEffect, boolean isStalled) implements Control {}

    /** What a request asks of the leader's node. */
    enum Demand {
        /** Confirm the leadership before the request runs. */
        CONFIRMATION,
        /** Hold the answers until all earlier WAL is decided. */
        BARRIER,
        /** End the session if the request runs while commits have been impossible for the timeout. */
        MAJORITY
    }

    /** The message as bytes. */
    default Buffer encode() {
        Buffer body = Buffer.buffer(64);
        Buffer _ = switch (this) {
            case Open(long term, Buffer startup) ->
                body.appendByte((byte) 'o').appendLong(term).appendBuffer(startup);
            case CancelBackend(long term, CancelKey key) ->
                body.appendByte((byte) 'b')
                        .appendLong(term)
                        .appendInt(key.processId())
                        .appendInt(key.secret());
            case CancelSession(CancelKey key) ->
                body.appendByte((byte) 'c').appendInt(key.processId()).appendInt(key.secret());
            case Start(Set<Demand> demands, Duration timeout, String watchId) ->
                body.appendByte((byte) 's')
                        .appendByte(bits(demands))
                        .appendLong(timeout.toMillis())
                        .appendString(watchId);
            case Applied(long index) -> body.appendByte((byte) 'a').appendLong(index);
            case Lost(boolean hadNoEffect, boolean isStalled) ->
                body.appendByte((byte) 'l')
                        .appendByte((byte) (hadNoEffect ? 1 : 0))
                        .appendByte((byte) (isStalled ? 1 : 0));
        };
        return Messages.message(TYPE, body);
    }

    /** Reads the current frame, which must be a whole control message. */
    static Control decode(Frames frame) {
        if (frame.type() != TYPE || !frame.isLast()) {
            throw new ProtocolViolation("expected a control message from the other node");
        }
        Buffer body = Messages.body(frame.bytes());
        return switch (body.getByte(0)) {
            case 'o' -> new Open(body.getLong(1), body.slice(9, body.length()));
            case 'b' -> new CancelBackend(body.getLong(1), new CancelKey(body.getInt(9), body.getInt(13)));
            case 'c' -> new CancelSession(new CancelKey(body.getInt(1), body.getInt(5)));
            case 's' ->
                new Start(
                        demands(body.getByte(1)),
                        Duration.ofMillis(body.getLong(2)),
                        new String(body.getBytes(10, body.length()), StandardCharsets.US_ASCII));
            case 'a' -> new Applied(body.getLong(1));
            case 'l' -> new Lost(body.getByte(1) != 0, body.getByte(2) != 0);
            default -> throw new ProtocolViolation("unknown control message from the other node");
        };
    }

    private static byte bits(Set<Demand> demands) {
        return (byte) ((demands.contains(Demand.CONFIRMATION) ? 1 : 0)
                | (demands.contains(Demand.BARRIER) ? 2 : 0)
                | (demands.contains(Demand.MAJORITY) ? 4 : 0));
    }

    private static Set<Demand> demands(byte bits) {
        Set<Demand> demands = EnumSet.noneOf(Demand.class);
        if ((bits & 1) != 0) {
            demands.add(Demand.CONFIRMATION);
        }
        if ((bits & 2) != 0) {
            demands.add(Demand.BARRIER);
        }
        if ((bits & 4) != 0) {
            demands.add(Demand.MAJORITY);
        }
        return demands;
    }
}
