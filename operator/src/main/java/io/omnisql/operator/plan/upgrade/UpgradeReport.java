package io.omnisql.operator.plan.upgrade;

/**
 * What a node says about the last major upgrade of PostgreSQL.
 *
 * @param version the major version that the node has now
 * @param target the version to which the upgrade leads
 * @param attempts number of upgrades that have passed their checks
 * @param message the node's work, or the causes of a refusal or rollback
 * @param reversible a rollback would lose nothing
 */
public record UpgradeReport(Phase phase, int version, int target, long attempts, String message, boolean reversible) {
    /** The names of the running phases are reasons of the condition Upgraded. */
    public enum Phase {
        /** No upgrade runs, and no old data are kept. */
        None,
        Checking,
        Refused,
        Stopping,
        Converting,
        Copying,
        Analyzing,
        /** The members still keep the old data. */
        Upgraded,
        RollingBack,
        RolledBack;

        boolean isRunning() {
            return pausesClients() || this == Checking || this == Analyzing;
        }

        boolean pausesClients() {
            return this == Stopping || this == Converting || this == Copying || this == RollingBack;
        }
    }
}
