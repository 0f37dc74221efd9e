package io.omnisql.operator.plan.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the readiness check of a node reports beyond ready or not.
 *
 * @param problem why the node is not ready, as a sentence for users; null if it names no cause
 * @param takesWrites whether its PostgreSQL executes writes, provided that the node leads
 * @param space of its volume; null if the node has not started, or is of an earlier release
 * @param standby null unless the node is a standby cluster
 * @param lacksLeader it is unready only because it reaches no leader with a majority
 * @param warnings conditions that need a person, as sentences
 * @param isOverloaded it lacks processor time
 * @param recentElections the elections and handovers that it has seen in the last ten minutes
 * @param isTooOld its minor version of PostgreSQL must not write to the data, so it serves but never leads
 */
public record NodeReadiness(
        Engine engine,
        @Nullable String problem,
        boolean takesWrites,
        @Nullable DiskSpace space,
        @Nullable StandbyView standby,
        boolean lacksLeader,
        List<String> warnings,
        boolean isOverloaded,
        int recentElections,
        boolean isTooOld) {

    /** A node that does not report a missing leader, a warning or an overload. */
    public NodeReadiness(
            Engine engine,
            @Nullable String problem,
            boolean takesWrites,
            @Nullable DiskSpace space,
            @Nullable StandbyView standby) {
        this(engine, problem, takesWrites, space, standby, false, List.of(), false, 0, false);
    }
    /** A node that was not asked, does not answer, or has not started far enough to tell. */
    public static final NodeReadiness UNKNOWN = new NodeReadiness(Engine.UNKNOWN, null, false, null, null);

    /** Whether the node is of a new release and still has old data. What it says about its membership does not count yet. */
    public boolean isUnmigrated() {
        return engine == Engine.MIGRATING || engine == Engine.REFUSED;
    }

    /**
     * Whether the pod counts as not ready because of its minor version. A rollout to that version then stops at the first pod. A rollout
     * away from it goes on, also if no member can lead.
     */
    public boolean isUnfit(boolean isOutdated) {
        return isTooOld && (!isOutdated || lacksLeader);
    }

    /** Whether the problem is the progress or the failure of a restore. */
    public boolean isRestoring() {
        return problem != null && (problem.startsWith("Restore: ") || hasFailedToRestore());
    }

    /** Whether the last attempt of a restore has failed. The node begins again after a pause. */
    public boolean hasFailedToRestore() {
        return problem != null && problem.startsWith("Restore failed: ");
    }

    /** The replication engine that a node runs. Nodes of different engines refuse each other. */
    public enum Engine {
        /** The node does not tell. */
        UNKNOWN,
        /** The node is of an old release, whose log carries SQL text. */
        OLD,
        /** The node is of a new release and has old data. It migrates them, or waits for the other nodes to do so. */
        MIGRATING,
        /** The node is of a new release and cannot migrate its old data. It has changed nothing. */
        REFUSED,
        /** The node's log carries PostgreSQL's WAL. */
        CURRENT
    }
}
