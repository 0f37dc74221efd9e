package io.omnisql.node.cluster.time;

import io.omnisql.base.health.Warning;
import io.omnisql.base.time.ClusterTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What the clocks show at one moment.
 *
 * @param own this node's clock, which is among {@code known} only if the node is a member
 * @param known the clocks of the members that have told their time, in any order
 * @param members the number of all members
 */
record ClockReadings(Instant own, List<Instant> known, int members) {
    ClockReadings {
        known = known.stream().sorted().toList();
    }

    /** With all clocks of an odd number of members, both times are the median. Each missing clock moves them apart. */
    ClusterTime time() {
        int majority = members / 2 + 1;
        if (known.size() < majority) {
            return new ClusterTime(known.isEmpty() ? own : ownIfNear(known.getLast()), Instant.EPOCH);
        }
        return new ClusterTime(ownIfNear(known.get(majority - 1)), ownIfNear(known.get(known.size() - majority)));
    }

    /** The own clock has no error of measurement, and is that of this node's PostgreSQL. */
    private Instant ownIfNear(Instant time) {
        return agrees(time) ? own : time;
    }

    private boolean agrees(Instant time) {
        return Duration.between(time, own).abs().compareTo(ClusterTime.TOLERANCE) <= 0;
    }

    /** One warning if at least half of the known clocks differ from the own. Of two that differ, either may be the wrong one. */
    List<Warning> warnings() {
        List<Instant> others = known.stream().filter(time -> !agrees(time)).toList();
        if (others.isEmpty() || 2 * others.size() < known.size()) {
            return List.of();
        }
        Duration lead = Duration.between(others.get(others.size() / 2), own);
        return List.of(new Warning(
                "clock_differs",
                "This node's clock is " + lead.abs().toSeconds() + " s " + (lead.isNegative() ? "behind" : "ahead of")
                        + " that of other members. Synchronise the clocks of the machines"));
    }
}
