package io.omnisql.operator.plan.readers;

import org.jspecify.annotations.Nullable;

/**
 * The observed read replicas.
 *
 * @param wanted number in the spec
 * @param podSet their StatefulSet; null if it does not exist
 */
public record ReadersView(int wanted, @Nullable PodSet podSet) {
    /**
     * The StatefulSet of the read replicas.
     *
     * @param kept wanted number of pods
     * @param settled its controller has processed the newest spec, so the other numbers are reliable
     * @param pods existing pods, including those that are terminating
     * @param ready number of ready pods
     * @param updated number of pods of the newest template
     */
    public record PodSet(int kept, boolean settled, int pods, int ready, int updated) {}

    /** Number of existing pods. */
    public int pods() {
        return podSet == null ? 0 : podSet.pods();
    }

    /** Number of ready pods. */
    public int ready() {
        return podSet == null ? 0 : podSet.ready();
    }

    /** Whether no pod exists and none will be created. */
    boolean areGone() {
        return podSet == null || (podSet.settled() && podSet.kept() == 0 && podSet.pods() == 0);
    }

    /** Whether every pod is of the newest template. */
    public boolean areUpToDate() {
        return podSet != null && podSet.settled() && podSet.updated() == podSet.kept();
    }
}
