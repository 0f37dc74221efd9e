package io.omnisql.operator.plan.sharding;

import java.util.Map;

/** What one router knows about the groups, by their numbers. */
public record RouterReport(Map<Integer, Group> groups) {
    /** Keeps a copy. */
    public RouterReport {
        groups = Map.copyOf(groups);
    }

    /**
     * One group.
     *
     * @param up the router reaches it
     */
    public record Group(State state, boolean up, long ranges) {}

    /** The state of a group in the map of the database. */
    public enum State {
        /** It is new, and receives ranges. */
        FILLING,
        /** It has its share of the ranges. */
        ACTIVE,
        /** Its ranges move to the others. */
        DRAINING,
        /** It was a group, and has no ranges. */
        REMOVED,
        /** No group has ever had this number. */
        ABSENT;

        /** Whether the group may have rows. */
        boolean isMember() {
            return this != REMOVED && this != ABSENT;
        }
    }

    State stateOf(int number) {
        var group = groups.get(number);
        return group == null ? State.ABSENT : group.state();
    }
}
