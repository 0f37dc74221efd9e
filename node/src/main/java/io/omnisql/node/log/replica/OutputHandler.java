package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.Output.CatchUp;
import io.omnisql.omnipaxos.Output.Outgoing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Executes the output of a protocol step. Sends immediate messages at once, and the others when the batch that they depend on is
 * durable. Used only in a protocol step, except where a method says otherwise.
 */
final class OutputHandler {
    private static final Logger LOG = Logger.getLogger(OutputHandler.class);
    private static final long CATCH_UP_BYTES_MAX = 1L << 20;

    private final DurableLog log;
    private final PeerLinks links;
    private final Applier applier;
    private final ReplicaListener listener;
    private final Executor blocking;
    private final MessageCoalescer coalescer;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Set<NodeId> catchingUp = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Long snapshotReportedNanos;
    private long decidedIndex;
    private long appendNanos;

    OutputHandler(ReplicaLoop.Parts parts, MessageCoalescer coalescer, Executor blocking) {
        this.coalescer = coalescer;
        this.log = parts.log();
        this.links = parts.links();
        this.applier = parts.applier();
        this.listener = parts.listener();

        this.blocking = blocking;
    }

    /** The time since the last call that appends have taken. They wait while the disk is far behind. */
    long takeAppendNanos() {
        long taken = appendNanos;
        appendNanos = 0;
        return taken;
    }

    void handle(Output output) {
        send(output.immediate());
        if (!output.writes().isEmpty() || !output.afterDurable().isEmpty()) {
            waiting.add(new Waiting(output.token(), output.afterDurable(), decidedIndex));
            long before = System.nanoTime();
            log.append(output.token(), output.writes());
            appendNanos += System.nanoTime() - before;
        }
        if (!output.decided().isEmpty()) {
            decidedIndex = output.decidedFrom() + output.decided().size();
            applier.decided(output.decidedFrom(), output.decided());
            reportDurable();
        }
        output.catchUps().forEach(this::catchUp);
        output.snapshotsRequired().forEach(needed -> listener.snapshotRequired(needed.sender(), needed.minimumIndex()));
        output.reads().forEach(listener::read);
    }

    /** Sends the messages that waited for the batches up to {@code token}. */
    void durable(long token, OmniPaxos core) {
        boolean any = false;
        while (!waiting.isEmpty() && waiting.element().token <= token) {
            send(waiting.remove().messages);
            any = true;
        }
        if (any) {
            core.persisted(token);
            reportDurable();
        }
    }

    /** An entry that was decided before the oldest waiting batch was written by an earlier one. */
    private void reportDurable() {
        applier.durable(waiting.isEmpty() ? decidedIndex : waiting.element().decidedBefore);
    }

    /** Whether a batch is not durable yet. */
    boolean isLogBusy() {
        return !waiting.isEmpty();
    }

    private void send(List<Outgoing> messages) {
        long now = System.nanoTime();
        for (Outgoing outgoing : messages) {
            if (outgoing.message() instanceof Message.SnapshotRequired) {
                snapshotReportedNanos = now;
            }
            coalescer.send(outgoing, now);
        }
    }

    /** Whether this node has reported within this time to a peer that the peer needs a snapshot. Any thread. */
    boolean hasReportedSnapshot(Duration within) {
        Long reported = snapshotReportedNanos;
        return reported != null && System.nanoTime() - reported <= within.toNanos();
    }

    /** Sends older entries from the disk, one request at a time for each peer. The peer asks again when it has them. */
    private void catchUp(CatchUp step) {
        if (!catchingUp.add(step.to())) {
            return; // The protocol repeats the request if it still needs the entries.
        }
        blocking.execute(() -> {
            try {
                List<Entry> entries = log.read(step.from(), step.until(), CATCH_UP_BYTES_MAX);
                if (!entries.isEmpty()) {
                    links.send(step.to(), step.answer(entries));
                }
            } catch (IOException e) {
                LOG.errorf(
                        e, "Catch-up of a peer failed: peer=%s from=%d until=%d", step.to(), step.from(), step.until());
            } finally {
                catchingUp.remove(step.to());
            }
        });
    }

    private record Waiting(long token, List<Outgoing> messages, long decidedBefore) {}
}
