package io.omnisql.node.replication.engine;

import io.omnisql.node.replication.primary.StandbyLag;
import io.omnisql.node.replication.role.Fitness;
import io.omnisql.node.replication.role.LeaderComparison;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** The leader's view of the other nodes' standbys, from the reports that they send several times a second. Thread-safe. */
final class StandbyReports {
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    /** The needs of a standby's queries outlast a few lost reports. */
    private static final long FORGOTTEN_NANOS = Duration.ofSeconds(10).toNanos();

    /** A query on a standby holds back vacuum on the primary for at most this long. */
    private static final long XMIN_AGE_MAX_NANOS = Duration.ofHours(1).toNanos();

    /** A commit waits until a standby has the WAL from this long before it. This bounds the time of a failover. */
    private static final long LAG_MAX_NANOS = Duration.ofSeconds(3).toNanos();

    /** Covers a lag of more than a minute. */
    private static final int SAMPLES_MAX = 1_000;

    private final Map<NodeId, Received> reports = new HashMap<>();
    private final Deque<Sample> ends = new ArrayDeque<>();

    /**
     * What a node says about itself.
     * @param canLead whether its data allow it to run the primary
     * @param isHealthy whether its disk and its PostgreSQL work
     * @param replayed how far its PostgreSQL has the WAL; 0 if it has no data or does not know yet
     * @param xmin the oldest transaction that its queries need; 0 for none
     * @param anchor has no bytes if there is none, so the later fields together must have fewer bytes than an anchor
     * @param endedTerm the id of the last term whose lease it has given up. Release 0.2.0 neither sends nor reads it
     */
    record Report(
            boolean canLead,
            boolean isHealthy,
            long replayed,
            long xmin,
            AnchorReport anchor,
            Fitness fitness,
            OptionalLong endedTerm) {
        private static final int BYTES = 2 + 2 * Long.BYTES + Fitness.BYTES;

        byte[] encode() {
            byte[] ofAnchor = anchor.encode();
            var bytes = new byte[BYTES + ofAnchor.length + (endedTerm.isEmpty() ? 0 : Long.BYTES)];
            ByteBuffer out = ByteBuffer.wrap(bytes)
                    .put((byte) (canLead ? 1 : 0))
                    .put((byte) (isHealthy ? 1 : 0))
                    .putLong(replayed)
                    .putLong(xmin)
                    .put(ofAnchor);
            fitness.encode(out);
            endedTerm.ifPresent(out::putLong);
            return bytes;
        }

        static Report decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Report(
                    in.get() != 0,
                    in.get() != 0,
                    in.getLong(),
                    in.getLong(),
                    AnchorReport.decode(in),
                    Fitness.decode(in),
                    in.remaining() < Long.BYTES ? OptionalLong.empty() : OptionalLong.of(in.getLong()));
        }
    }

    private record Received(Report report, long nanos, long xminSinceNanos) {}

    private record Sample(long end, long nanos) {}

    synchronized void received(NodeId from, Report report, long nowNanos) {
        Received before = reports.get(from);
        boolean isSameXmin = before != null && before.report.xmin == report.xmin;
        reports.put(
                from, new Received(report, nowNanos, before != null && isSameXmin ? before.xminSinceNanos : nowNanos));
        reports.values().removeIf(old -> nowNanos - old.nanos > FORGOTTEN_NANOS);
    }

    /** The most advanced of these nodes that is healthy, could lead now and has at least this position. */
    Optional<NodeId> mostAdvanced(Collection<NodeId> members, long positionMin, long nowNanos) {
        return mostAdvanced(members, report -> report.isHealthy && report.replayed >= positionMin, nowNanos);
    }

    /** The most advanced of these nodes that is healthy, could lead now and has this coverage of the logical slots. */
    Optional<NodeId> withCoverage(Collection<NodeId> members, AnchorReport.Coverage coverage, long nowNanos) {
        return mostAdvanced(members, report -> report.isHealthy && report.anchor.coverage() == coverage, nowNanos);
    }

    /** Those of these nodes that are healthy and could lead now. */
    synchronized List<LeaderComparison.Follower> followers(Collection<NodeId> members, long nowNanos) {
        List<LeaderComparison.Follower> followers = new ArrayList<>();
        reports.forEach((node, last) -> {
            boolean isFresh = members.contains(node) && nowNanos - last.nanos <= FRESH_NANOS;
            if (isFresh && last.report.canLead && last.report.isHealthy) {
                followers.add(new LeaderComparison.Follower(node, last.report.fitness, last.report.replayed));
            }
        });
        return followers;
    }

    /** Whether the node of this term has given up its lease. */
    synchronized boolean hasEnded(Term term) {
        Received last = reports.get(term.node());
        return last != null && last.report.endedTerm.equals(OptionalLong.of(term.id()));
    }

    /** Whether this node keeps anchors, but has not reported one that covers the slots. */
    synchronized boolean lacksAnchor(NodeId node) {
        Received last = reports.get(node);
        return last != null
                && !last.report.anchor.equals(AnchorReport.NONE)
                && last.report.anchor.coverage() != AnchorReport.Coverage.COMPLETE;
    }

    /** The reports of the healthy nodes that have data and keep anchors. */
    synchronized List<AnchorReport> anchors(long nowNanos) {
        return reports.values().stream()
                .filter(received -> nowNanos - received.nanos <= FORGOTTEN_NANOS
                        && received.report.isHealthy
                        && received.report.canLead)
                .map(received -> received.report.anchor)
                .filter(anchor -> !anchor.equals(AnchorReport.NONE))
                .toList();
    }

    /** The oldest transaction whose catalog rows any anchor needs; 0 for none. */
    long catalogXmin(long nowNanos) {
        return anchors(nowNanos).stream()
                .mapToLong(AnchorReport::catalogXmin)
                .filter(xmin -> xmin != 0)
                .min()
                .orElse(0);
    }

    /** The most advanced of these nodes that has usable data, even if its PostgreSQL has failed lately. */
    Optional<NodeId> lastResort(Collection<NodeId> members, long nowNanos) {
        return mostAdvanced(members, report -> report.replayed > 0, nowNanos);
    }

    private synchronized Optional<NodeId> mostAdvanced(
            Collection<NodeId> members, Predicate<Report> condition, long nowNanos) {
        return reports.entrySet().stream()
                .filter(entry -> members.contains(entry.getKey()) && nowNanos - entry.getValue().nanos <= FRESH_NANOS)
                .filter(entry -> entry.getValue().report.canLead && condition.test(entry.getValue().report))
                .max(Comparator.comparingLong(entry -> entry.getValue().report.replayed))
                .map(Map.Entry::getKey);
    }

    /**
     * The lag of the most advanced of these members. There is none if no member has a working standby: waiting would then
     * shorten no failover. Must be called regularly with the end of the log.
     */
    synchronized StandbyLag lag(Collection<NodeId> members, long end, long nowNanos) {
        ends.add(new Sample(end, nowNanos));
        if (ends.size() > SAMPLES_MAX) {
            ends.remove();
        }
        long replayed = mostAdvanced(members, 1, nowNanos)
                .map(reports::get)
                .map(best -> best.report.replayed)
                .orElse(end);
        return ends.stream()
                .filter(sample -> sample.end > replayed)
                .findFirst()
                .map(oldest -> new StandbyLag(Duration.ofNanos(nowNanos - oldest.nanos), commitLimit(oldest)))
                .orElse(StandbyLag.NONE);
    }

    /** The limit moves on with the replay, so a commit does not wait for the end of a long statement that keeps the standbys behind. */
    private long commitLimit(Sample oldestLacking) {
        long limit = 0;
        for (Sample sample : ends) {
            if (sample.nanos - oldestLacking.nanos > LAG_MAX_NANOS) {
                return limit;
            }
            limit = sample.end;
        }
        return Long.MAX_VALUE;
    }

    /** The oldest transaction that queries on any standby need; 0 for none. */
    synchronized long xmin(long nowNanos) {
        return reports.values().stream()
                .filter(received -> nowNanos - received.nanos <= FORGOTTEN_NANOS
                        && nowNanos - received.xminSinceNanos <= XMIN_AGE_MAX_NANOS)
                .mapToLong(received -> received.report.xmin)
                .filter(xmin -> xmin != 0)
                .min()
                .orElse(0);
    }
}
