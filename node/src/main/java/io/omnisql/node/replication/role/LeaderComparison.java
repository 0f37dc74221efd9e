package io.omnisql.node.replication.role;

import io.omnisql.omnipaxos.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a follower would serve far better than the working leader: because the leader's disk is slow, or because it does not
 * reach a member. A difference must last, and a successor may be worse in neither respect, so that the leadership does not come back.
 * An object serves one term. It has no clock, and is not thread-safe.
 */
public final class LeaderComparison {
    /** Faster flushes are no reason for a handover, whatever those of the followers take. */
    private static final Duration SLOW_FLUSH = Duration.ofMillis(100);

    private static final int SLOW_FACTOR = 10;
    private static final Duration SLOW_FOR = Duration.ofSeconds(10);

    /** The median of an idle log is old, so the proof needs so many new flushes. */
    private static final int SLOW_FLUSHES_MIN = 5;

    /** So much WAL within {@link #HISTORY} is a large write. It burdens the disk of any leader more than those of its followers. */
    private static final long LARGE_WRITE_BYTES = 64L << 20;

    private static final Duration HISTORY = Duration.ofSeconds(30);
    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(1);

    /** A successor must have replayed the WAL of this age, or its promotion would take long. */
    private static final Duration LAG_MAX = Duration.ofSeconds(5);

    /** A restarted pod dials the leader at once, but the leader finds its new address only when the DNS has forgotten the old one. */
    private static final Duration ONE_WAY_FOR = Duration.ofSeconds(60);

    private final Duration unlinkedFor;
    private final Deque<Sample> ends = new ArrayDeque<>();
    private @Nullable Since slow;
    private @Nullable Since unlinked;

    /**
     * The leader as it is now.
     *
     * @param flushes the number of its log's flushes so far
     * @param end the end of the decided WAL
     * @param isDialledByMissing whether a member that does not answer the leader has a connection to it
     */
    public record Leader(Fitness fitness, long flushes, long end, int acceptQuorum, boolean isDialledByMissing) {}

    /** A healthy member that could lead, and the position up to which it has replayed. */
    public record Follower(NodeId node, Fitness fitness, long replayed) {}

    /** The result of a comparison. */
    public sealed interface Verdict {}

    /** Nothing is proven against the leader. */
    public record Stay() implements Verdict {}

    /** The leader's flushes are far slower than the best of a follower. There are no successors if a handover would not help. */
    public record SlowDisk(Duration own, Duration best, List<NodeId> successors) implements Verdict {}

    /** These followers reach more members than the leader. */
    public record FewerLinks(List<NodeId> successors) implements Verdict {}

    private record Sample(long end, long nanos) {}

    private record Since(long nanos, long flushes) {
        boolean isOlderThan(Duration age, long nowNanos) {
            return nowNanos - nanos >= age.toNanos();
        }
    }

    /** @param unlinkedFor how long a link must be missing */
    public LeaderComparison(Duration unlinkedFor) {
        this.unlinkedFor = unlinkedFor;
    }

    /** Must be called at least once a second. */
    public Verdict compare(Leader leader, List<Follower> followers, long nowNanos) {
        sample(leader.end, nowNanos);
        Fitness own = leader.fitness;
        List<Follower> faster = where(followers, other -> isFarSlower(own, other));
        List<Follower> linked = where(followers, other -> other.links() > own.links() && !isFarSlower(other, own));
        boolean writesMuch = leader.end - ends.getFirst().end > LARGE_WRITE_BYTES;
        var now = new Since(nowNanos, leader.flushes);
        slow = faster.isEmpty() || writesMuch ? null : slow == null ? now : slow;
        unlinked = linked.isEmpty() ? null : unlinked == null ? now : unlinked;

        if (slow != null && slow.isOlderThan(SLOW_FOR, nowNanos) && leader.flushes - slow.flushes >= SLOW_FLUSHES_MIN) {
            return slowDisk(leader, faster, nowNanos);
        }
        if (unlinked != null && unlinked.isOlderThan(leader.isDialledByMissing ? ONE_WAY_FOR : unlinkedFor, nowNanos)) {
            List<NodeId> successors = successors(linked, nowNanos);
            return successors.isEmpty() ? new Stay() : new FewerLinks(successors);
        }
        return new Stay();
    }

    /** Without a quorum of fast disks, commits would wait for a slow one under any leader. */
    private SlowDisk slowDisk(Leader leader, List<Follower> faster, long nowNanos) {
        List<Follower> suitable = faster.size() < leader.acceptQuorum
                ? List.of()
                : where(faster, other -> other.links() >= leader.fitness.links());
        Duration best = faster.stream()
                .map(follower -> follower.fitness.flush())
                .min(Duration::compareTo)
                .orElseThrow();
        return new SlowDisk(leader.fitness.flush(), best, successors(suitable, nowNanos));
    }

    /** If the load makes every leader's disk slow, a member that has resigned looks fast again. So it is no successor. */
    private List<NodeId> successors(List<Follower> followers, long nowNanos) {
        long needed = ends.stream()
                .filter(sample -> nowNanos - sample.nanos >= LAG_MAX.toNanos())
                .mapToLong(Sample::end)
                .max()
                .orElse(Long.MAX_VALUE);
        return followers.stream()
                .filter(follower -> !follower.fitness.hasResigned() && follower.replayed >= needed)
                .map(Follower::node)
                .toList();
    }

    private void sample(long end, long nowNanos) {
        if (ends.isEmpty() || nowNanos - ends.getLast().nanos >= SAMPLE_PERIOD.toNanos()) {
            ends.add(new Sample(end, nowNanos));
        }
        while (nowNanos - ends.getFirst().nanos > HISTORY.toNanos()) {
            ends.remove();
        }
    }

    private static boolean isFarSlower(Fitness one, Fitness other) {
        return other.flush().isPositive()
                && one.flush().compareTo(SLOW_FLUSH) >= 0
                && one.flush().compareTo(other.flush().multipliedBy(SLOW_FACTOR)) >= 0;
    }

    private static List<Follower> where(List<Follower> followers, Predicate<Fitness> condition) {
        return followers.stream()
                .filter(follower -> condition.test(follower.fitness))
                .toList();
    }
}
