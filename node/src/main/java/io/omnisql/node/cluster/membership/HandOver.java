package io.omnisql.node.cluster.membership;

import io.omnisql.admin.HandoverMode;
import io.omnisql.admin.LeadershipRequest;
import io.omnisql.admin.SessionList;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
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

    /** The part of that for which it waits for transactions. */
    private static final Duration WORK_MAX = Duration.ofSeconds(15);

    private static final int NAMED_MAX = 5;

    private static final Duration ATTEMPT = Duration.ofMillis(500);

    /** Begins each answer, before the obstacle. That of release 0.2.0 is empty. */
    private static final String ANSWER_MARK = "!";

    /** Begins the answer instead while the leader waits for the sessions that follow. */
    private static final String DELAY_MARK = "?";

    /** What the leader does about data that a handover would lose. */
    public enum LeaderRelease {
        /** No other node is known to lead, or it has not answered. */
        UNKNOWN,
        /** It runs release 0.2.0, and loses them. */
        EARLIER,
        /** It saves them, or refuses the handover. */
        GUARDS_DATA
    }

    /** The part of replication that a transfer needs. */
    public interface Primaries {
        /**
         * Starts the handover on the leader, to this member or the best one. Returns false if no such member can run the primary.
         */
        boolean handOver(@Nullable NodeId to, HandoverMode mode);

        /** The sessions for which the handover waits now. */
        List<SessionList.Session> delays();

        /** What a handover from this leader would lose; empty if nothing. While there is an obstacle, no handover starts. */
        Optional<String> obstacle();

        /** The node whose primary admits clients according to this node's log; null if there is none. */
        @Nullable
        NodeId admitting();
    }

    /** Returns when the given member admits clients, or any other member than before if {@code memberId} is null. */
    public Reply order(@Nullable Long memberId, HandoverMode mode, Duration timeout) throws InterruptedException {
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
        long beginNanos = System.nanoTime();
        long deadline = beginNanos + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Status now = watch.current();
            NodeId leader = now.leader();
            if (leader != null && isReached(now, before, to)) {
                return new Reply.Done(Map.of("leader", leader.value()));
            }
            CompletableFuture<String> answer =
                    leader != null && (to == null ? leader.equals(before) : !leader.equals(to))
                            ? ask(now, leader, to, mode)
                            : CompletableFuture.completedFuture("");
            var _ = watch.await(status -> isReached(status, before, to), ATTEMPT);
            String text = answer.getNow("");
            if (text.startsWith(DELAY_MARK)) {
                if (System.nanoTime() - beginNanos >= WORK_MAX.toNanos()) {
                    return Reply.conflict(
                            LeadershipRequest.OPEN_WORK,
                            "the leader stays, because these transactions could not continue at another: "
                                    + text.substring(DELAY_MARK.length())
                                    + ". Try again when they have ended, or force the handover",
                            null);
                }
            } else if (text.length() > ANSWER_MARK.length()) {
                return refusal(text.substring(ANSWER_MARK.length()));
            }
        }
        return Reply.unavailable(
                "not_handed_over",
                "no member with a usable PostgreSQL took over the leadership within " + timeout.toSeconds()
                        + " s; if the leader still runs a checkpoint, or a member still rewinds from it, the handover follows after that."
                        + " An immediate one does not wait, and costs such a member a snapshot");
    }

    /** The reply to a request that needs this node to give the leadership up, if it leads and must not. */
    public Optional<Reply> refusal() {
        Status status = watch.current();
        return status.isLeading() && status.configuration().replicas().size() > 1
                ? primaries.obstacle().map(HandOver::refusal)
                : Optional.empty();
    }

    private static Reply refusal(String obstacle) {
        return Reply.conflict("would_lose_data", "the leader stays, because " + obstacle, null);
    }

    /** Asks the leader for a handover to a member that cannot exist, to which only the form of the answer matters. Blocks for a moment. */
    public LeaderRelease leaderRelease() {
        Status status = watch.current();
        NodeId leader = status.leader();
        if (leader == null || leader.equals(status.node())) {
            return LeaderRelease.UNKNOWN;
        }
        return call(leader, new NodeId(Long.MAX_VALUE), HandoverMode.FORCED)
                .thenApply(answer -> answer.isEmpty() ? LeaderRelease.EARLIER : LeaderRelease.GUARDS_DATA)
                .exceptionally(_ -> LeaderRelease.UNKNOWN)
                .join();
    }

    private boolean isReached(Status status, @Nullable NodeId before, @Nullable NodeId to) {
        NodeId leader = status.leader();
        if (leader == null || status.phase() != Status.Phase.ACCEPT || !leader.equals(primaries.admitting())) {
            return false;
        }
        return to == null ? !leader.equals(before) : leader.equals(to);
    }

    /** Completes with the leader's answer, or with an empty text without one. */
    private CompletableFuture<String> ask(Status status, NodeId leader, @Nullable NodeId to, HandoverMode mode) {
        if (leader.equals(status.node())) {
            return CompletableFuture.completedFuture(begin(to, mode));
        }
        return call(leader, to, mode).exceptionally(failure -> {
            LOG.debugf(
                    "The request to transfer the leadership did not reach the leader: cause=%s", failure.getMessage());
            return "";
        });
    }

    private String begin(@Nullable NodeId to, HandoverMode mode) {
        if (!primaries.handOver(to, mode)) {
            return ANSWER_MARK + primaries.obstacle().orElse("");
        }
        List<SessionList.Session> delays = mode == HandoverMode.PATIENT ? primaries.delays() : List.of();
        String rest = delays.size() > NAMED_MAX ? " and " + (delays.size() - NAMED_MAX) + " more" : "";
        return delays.isEmpty()
                ? ANSWER_MARK
                : delays.stream()
                        .limit(NAMED_MAX)
                        .map(SessionList.Session::description)
                        .collect(Collectors.joining(", ", DELAY_MARK, rest));
    }

    private CompletableFuture<String> call(NodeId leader, @Nullable NodeId to, HandoverMode mode) {
        byte[] request = ByteBuffer.allocate(Long.BYTES + 2)
                .putLong(to == null ? 0 : to.value())
                .put((byte) (mode == HandoverMode.IMMEDIATE ? 1 : 0))
                .put((byte) (mode == HandoverMode.PATIENT ? 1 : 0))
                .array();
        return peers.call(leader, PeerCalls.Kind.HAND_OVER, request, ATTEMPT)
                .thenApply(answer -> new String(answer, StandardCharsets.UTF_8))
                .toCompletableFuture();
    }

    /** Transfers the leadership to another member if this node leads and another member can run the primary. Returns the refusal because of open work. */
    public Optional<Reply> transferLeadership(HandoverMode mode, Duration timeout) throws InterruptedException {
        if (refusal().orElse(null) instanceof Reply.Refused refused) {
            LOG.errorf(
                    "The leadership is not transferred, and a stop of this node loses data: cause=%s",
                    refused.message());
            return Optional.empty();
        }
        Status status = watch.current();
        boolean canLeave =
                status.isLeading() && status.configuration().replicas().size() > 1;
        if (canLeave
                && watch.await(now -> !now.isLeading() || primaries.handOver(null, mode), ATTEMPT)
                        .filter(Status::isLeading)
                        .isPresent()
                && order(null, mode, timeout) instanceof Reply.Refused refused) {
            if (refused.code().equals(LeadershipRequest.OPEN_WORK)) {
                return Optional.of(refused);
            }
            LOG.warnf(
                    "The leadership was not transferred, which is normal if the other nodes stop too: cause=%s",
                    refused.message());
        }
        return Optional.empty();
    }

    /** Answers a peer's request to transfer the leadership of this node. */
    public byte[] answer(byte[] request) {
        long to = ByteBuffer.wrap(request).getLong();
        boolean isPatient =
                request.length > Long.BYTES + 1 && request[Long.BYTES + 1] != 0; // Release 0.2.0 sends no such byte.
        HandoverMode mode = request[Long.BYTES] != 0
                ? HandoverMode.IMMEDIATE
                : isPatient ? HandoverMode.PATIENT : HandoverMode.FORCED;
        return begin(to == 0 ? null : new NodeId(to), mode).getBytes(StandardCharsets.UTF_8);
    }
}
