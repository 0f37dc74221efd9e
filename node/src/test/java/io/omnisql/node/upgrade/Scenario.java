package io.omnisql.node.upgrade;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The cluster and the faults of one simulated run. Each run has only some kinds of faults, so that none always hides another.
 *
 * @param writePercent the chance of a write to the new version in each tick
 * @param focus a member that reaches this stage meets several faults at once
 */
record Scenario(long seed, int members, int prepareQuorum, int writePercent, Set<Fault> faults, Stage focus) {
    /** What can happen besides an upgrade. */
    enum Fault {
        CRASH(true),
        /** A step takes longer, and the others go on meanwhile. */
        STALL(false),
        /** Questions and answers are lost or late. */
        MESSAGES(false),
        PARTITION(true),
        LEADER_CHANGE(true),
        /** A follower of the old version must fetch its data again. */
        DAMAGE(true),
        PG_UPGRADE_FAILS(false),
        /** An action reports an error, before or after it has taken effect. */
        DISK_ERROR(false),
        ROLLBACK(true),
        FORCE(true),
        FINISH(true),
        BACKUP(true),
        MEMBERS_CHANGE(true),
        /** The source ends in the first attempt, and returns only after the faults. No other fault goes with it. */
        LOST_SOURCE(false);

        /** Whether it happens between the actions of the nodes, instead of only within them. */
        final boolean isEvent;

        Fault(boolean isEvent) {
            this.isEvent = isEvent;
        }
    }

    static Scenario of(long seed) {
        var random = new SplittableRandom(seed);
        int members = new int[] {1, 2, 3, 3, 3, 3, 3, 3, 5, 5}[random.nextInt(10)];
        int prepareQuorum = members == 5 && random.nextInt(3) == 0 ? 4 : members / 2 + 1;
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        int kind = random.nextInt(16);
        if (kind == 0 && members > 2) {
            faults.add(Fault.LOST_SOURCE);
        } else if (kind > 1) {
            for (Fault fault : EnumSet.complementOf(EnumSet.of(Fault.LOST_SOURCE))) {
                if (random.nextInt(100) < percent(fault)) {
                    faults.add(fault);
                }
            }
        }
        Stage focus = List.of(
                        Stage.SEALED,
                        Stage.SEALED,
                        Stage.COMMITTED,
                        Stage.STARTED,
                        Stage.OPEN,
                        Stage.UPGRADED,
                        Stage.UPGRADED)
                .get(random.nextInt(7));
        return new Scenario(
                seed, members, prepareQuorum, new int[] {0, 0, 3, 20, 80}[random.nextInt(5)], faults, focus);
    }

    /** Faults that end an attempt early, or excuse a loss, are rarer. */
    private static int percent(Fault fault) {
        return switch (fault) {
            case PARTITION, ROLLBACK -> 70;
            case CRASH, STALL, MESSAGES, LEADER_CHANGE, FINISH -> 40;
            default -> 25;
        };
    }

    int acceptQuorum() {
        return members + 1 - prepareQuorum;
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }
}
