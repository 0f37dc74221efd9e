package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;

/**
 * The last major upgrade of PostgreSQL, as one node knows it.
 *
 * @param version the major version of this node now
 * @param target the version that the upgrade leads to; 0 if there was none
 * @param attempt counts the upgrades that have passed their checks
 * @param detail what the node does or waits for, for people
 * @param problems why the upgrade was refused or rolled back
 * @param warnings after the checks, what the upgrade will rebuild or leave to a person; after the conversion, what it has left
 * @param reversible whether a rollback would lose nothing, as far as this node knows
 */
public record UpgradeStatus(
        @JsonSetter(nulls = Nulls.FAIL) Phase phase,
        int version,
        int target,
        long attempt,
        String detail,
        List<String> problems,
        List<String> warnings,
        boolean reversible) {
    /** Only the node that got the request knows the three phases of the checks, and forgets them at a restart. */
    public enum Phase {
        NONE,
        CHECKING,
        /** The checks have passed, and the request asked for nothing more. */
        CHECKED,
        /** A check has failed. Nothing was changed. */
        REFUSED,
        STOPPING,
        CONVERTING,
        /** The other members fetch the converted data. */
        COPYING,
        /** Clients work again. */
        ANALYZING,
        /** The upgrade is complete, and the members still keep the old data. */
        UPGRADED,
        /** The old data are deleted. */
        FINISHED,
        ROLLING_BACK,
        ROLLED_BACK;

        /** Whether the next phase follows without a request. */
        public boolean isRunning() {
            return switch (this) {
                case CHECKING, STOPPING, CONVERTING, COPYING, ANALYZING, ROLLING_BACK -> true;
                case NONE, CHECKED, REFUSED, UPGRADED, FINISHED, ROLLED_BACK -> false;
            };
        }
    }
}
