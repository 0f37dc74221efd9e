package io.omnisql.node.gateway;

import io.omnisql.node.gateway.GatewayMessages.Report;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses what a gateway believes from the reports of the members: that of the longest decided log. It has no clock and no thread. Not
 * thread-safe.
 */
final class MemberReports {
    /**
     * A report counts this long after its member is gone. By then a former leader, which is all that a member with a shorter log may
     * know, has noticed that it lacks a majority. It cannot count for good, because a major upgrade may begin a shorter log.
     */
    static final Duration LINGER = Duration.ofSeconds(10);

    private final Map<String, Entry> byAddress = new HashMap<>();
    private @Nullable UUID cluster;

    private record Entry(Report report, long receivedNanos, boolean isConnected) {}

    /**
     * @param receivedNanos when the report has arrived
     * @param lacksLeader whether no connected member has a leader with a majority
     */
    record Belief(Report report, long receivedNanos, boolean lacksLeader) {}

    void received(String address, Report report, long nowNanos) {
        if (report.refusal() == null) {
            byAddress.put(address, new Entry(report, nowNanos, true));
        } else {
            disconnected(address);
        }
    }

    void disconnected(String address) {
        byAddress.computeIfPresent(address, (_, entry) -> new Entry(entry.report, entry.receivedNanos, false));
    }

    /** Null if no member has reported lately. It keeps to one cluster, because a restored one may have taken over some addresses. */
    @Nullable
    Belief belief(long nowNanos) {
        byAddress.values().removeIf(entry -> !entry.isConnected && nowNanos - entry.receivedNanos > LINGER.toNanos());
        if (ofCluster().findAny().isEmpty()) {
            cluster = byAddress.values().stream()
                    .map(entry -> entry.report.decided().cluster())
                    .findAny()
                    .orElse(null);
        }
        boolean lacksLeader = ofCluster().noneMatch(entry -> entry.isConnected && !entry.report.lacksLeader());
        return ofCluster()
                .max(Comparator.<Entry>comparingLong(
                                entry -> entry.report.decided().index())
                        .thenComparingLong(entry -> entry.receivedNanos - nowNanos))
                .map(entry -> new Belief(entry.report, entry.receivedNanos, lacksLeader))
                .orElse(null);
    }

    private Stream<Entry> ofCluster() {
        return byAddress.values().stream()
                .filter(entry -> entry.report.decided().cluster().equals(cluster));
    }
}
