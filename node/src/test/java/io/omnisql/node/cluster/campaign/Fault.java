package io.omnisql.node.cluster.campaign;

/** The faults from which a seed chooses. */
enum Fault {
    KILL,
    KILL_NODE,
    KILL_POSTGRES,
    RESTART,
    PAUSE,
    ISOLATION,
    ONE_WAY_LINKS,
    LONG_ABSENCE,
    POWER_CUT,
    POWER_CUT_OF_ALL,
    STALLED_DISK,
    SLOW_DISK,
    FULL_DISK,
    ALL_DISKS_FULL,
    WRONG_CLOCK,
    DAMAGED_FILE,
    MISSING_FILE,
    HUNG_PROCESS,
    TERMINATED_PROCESS,
    HANDOVER,
    CHANGE_OF_MEMBERS,
    SEVERAL
}
