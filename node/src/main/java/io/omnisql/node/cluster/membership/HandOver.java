package io.omnisql.node.cluster.membership;

import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the leadership to another member as planned. The leader stops its primary cleanly and asks that member to take over,
 * so the cluster waits for no election timeout and the former leader needs no rewind.
 */
public record HandOver(StatusWatch watch, PeerCalls peers, Primaries primaries) {
    private static final Logger LOG = Logger.getLogger(HandOver.class);
    /** Maximum time of a transfer that an administrator requests. */
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final Duration ATTEMPT = Duration.ofMillis(500);

    /** The part of replication that a transfer needs. */
    public interface Primaries {
        /**
         * Starts the handover on the leader, to this member or the best one. Returns false if no such member can run the primary.
         *
         * @param isImmediate whether the primary stops without a checkpoint
         */
        boolean handOver(@Nullable NodeId to, boolean isImmediate);

        /** The node whose primary admits clients according to this node's log; null if there is none. */
        @Nullable
        NodeId admitting();
    }

    /** Returns when the given member admits clients, or any other member than before if {@code memberId} is null. */
    public Reply order(@Nullable Long memberId, boolean isImmediate, Duration timeout) throws InterruptedException {
        NodeId to = memberId == null ? null : new NodeId(memberId);
        Optional<Status> led = watch.await(status -> status.leader() != null, timeout);
        if (led.isEmpty()) {
            return Reply.unavailable("no_leader", "no leader is known here");
        }
        NodeId before = led.get().leader();
        if (to != null && !led.get().configuration().replicas().contains(to)) {
            return Reply.badRequest("memberId: " + to + " is no member");
        }
        LOG.infof("Leadership transfer requested: from=%s to=%s", before, to == null ? "any member" : to);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Status now = watch.current();
            NodeId leader = now.leader();
            if (leader != null && isReached(now, before, to)) {
                return new Reply.Done(Map.of("leader", leader.value()));
            }
            if (leader != null && (to == null ? leader.equals(before) : !leader.equals(to))) {
                ask(now, leader, to, isImmediate);
            }
            var _ = watch.await(status -> isReached(status, before, to), ATTEMPT);
        }
        return Reply.unavailable(
                "not_handed_over",
                "no member with a usable PostgreSQL took over the leadership within " + timeout.toSeconds()
                        + " s; if the leader still runs a checkpoint, or a member still rewinds from it, the handover follows after that."
                        + " An immediate one does not wait, and costs such a member a snapshot");
    }

    private boolean isReached(Status status, @Nullable NodeId before, @Nullable NodeId to) {
        NodeId leader = status.leader();
        if (leader == null || status.phase() != Status.Phase.ACCEPT || !leader.equals(primaries.admitting())) {
            return false;
        }
        return to == null ? !leader.equals(before) : leader.equals(to);
    }

    private void ask(Status status, NodeId leader, @Nullable NodeId to, boolean isImmediate) {
        if (leader.equals(status.node())) {
            boolean _ = primaries.handOver(to, isImmediate);
            return;
        }
        byte[] request = ByteBuffer.allocate(Long.BYTES + 1)
                .putLong(to == null ? 0 : to.value())
                .put((byte) (isImmediate ? 1 : 0)) // Earlier releases neither send nor read it.
                .array();
        var _ = peers.call(leader, PeerCalls.Kind.HAND_OVER, request, ATTEMPT).whenComplete((answer, failure) -> {
            if (failure != null) {
                LOG.debugf(
                        "The request to transfer the leadership did not reach the leader: cause=%s",
                        failure.getMessage());
            }
        });
    }

    /** Transfers the leadership to another member if this node leads and another member can run the primary. Called before this node stops. */
    public void transferLeadership(Duration timeout) throws InterruptedException {
        Status status = watch.current();
        boolean canLeave =
                status.isLeading() && status.configuration().replicas().size() > 1;
        if (canLeave
                && watch.await(now -> !now.isLeading() || primaries.handOver(null, false), ATTEMPT)
                        .filter(Status::isLeading)
                        .isPresent()
                && order(null, false, timeout) instanceof Reply.Refused refused) {
            LOG.warnf(
                    "The leadership was not transferred, which is normal if the other nodes stop too: cause=%s",
                    refused.message());
        }
    }

    /** Answers a peer's request to transfer the leadership of this node. */
    public byte[] answer(byte[] request) {
        long to = ByteBuffer.wrap(request).getLong();
        boolean _ = primaries.handOver(
                to == 0 ? null : new NodeId(to), request.length > Long.BYTES && request[Long.BYTES] != 0);
        return new byte[0];
    }
}
