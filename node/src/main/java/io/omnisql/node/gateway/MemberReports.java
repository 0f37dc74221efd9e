package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.omnipaxos.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses what a gateway believes from the reports of the members. It follows one log, and never goes back in it, so a session cannot
 * return to a former leader. It changes to another log, as after a major upgrade or a restore, only if that has a leader and its own
 * has none. It has no clock and no thread. Not thread-safe.
 */
final class MemberReports {
    private final Map<String, Received> connected = new HashMap<>();
    private @Nullable Received longest;

    private record Received(Report report, long nanos) {
        LogId log() {
            Bookmark decided = report.decided();
            return new LogId(
                    decided.cluster(), decided.point().timelines().getFirst().creator());
        }

        long index() {
            return report.decided().index();
        }
    }

    /** A major upgrade keeps the cluster, and begins with a new first timeline. */
    private record LogId(UUID cluster, UUID firstTimeline) {}

    /**
     * @param receivedNanos when the report has arrived
     * @param addresses those of the connected nodes that have this log
     * @param reports the last reports of these nodes
     * @param lacksLeader whether none of them has a leader with a majority
     */
    record Belief(
            Report report,
            long receivedNanos,
            Map<NodeId, String> addresses,
            List<Report> reports,
            boolean lacksLeader) {
        /** Equal for beliefs about the same log. */
        Object log() {
            return new Received(report, receivedNanos).log();
        }
    }

    void received(String address, Report report, long nowNanos) {
        if (report.refusal() == null && !report.decided().point().timelines().isEmpty()) {
            connected.put(address, new Received(report, nowNanos));
        } else {
            connected.remove(address);
        }
        choose();
    }

    void disconnected(String address) {
        connected.remove(address);
        choose();
    }

    /** Null until a member with a leader has reported. */
    @Nullable
    Belief belief() {
        Received known = longest;
        if (known == null) {
            return null;
        }
        Map<NodeId, String> addresses = connected.entrySet().stream()
                .filter(entry -> entry.getValue().log().equals(known.log()))
                .collect(Collectors.toUnmodifiableMap(
                        entry -> entry.getValue().report.member(), Map.Entry::getKey, (one, _) -> one));
        List<Report> reports = addresses.values().stream()
                .map(address -> Objects.requireNonNull(connected.get(address)).report)
                .toList();
        return new Belief(known.report, known.nanos, addresses, reports, !hasLeader(known.log()));
    }

    /** The addresses of the members of every log, so that the gateway finds one with a leader. */
    List<String> members() {
        return Stream.concat(Stream.ofNullable(longest), connected.values().stream())
                .flatMap(received -> received.report.members().stream())
                .toList();
    }

    private void choose() {
        if (longest == null || !hasLeader(longest.log())) {
            connected.values().stream()
                    .filter(received -> !received.report.lacksLeader())
                    .findAny()
                    .ifPresent(led -> longest = led);
        }
        for (Received received : connected.values()) {
            if (longest != null && received.log().equals(longest.log()) && isLater(received, longest)) {
                longest = received;
            }
        }
    }

    private static boolean isLater(Received one, Received other) {
        return one.index() == other.index() ? one.nanos - other.nanos > 0 : one.index() > other.index();
    }

    private boolean hasLeader(LogId log) {
        return connected.values().stream()
                .anyMatch(received -> received.log().equals(log) && !received.report.lacksLeader());
    }
}
