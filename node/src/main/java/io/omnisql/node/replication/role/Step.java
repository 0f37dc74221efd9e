package io.omnisql.node.replication.role;

import java.util.Locale;

/** The steps of a change of role. A node logs each when it is done, and must survive a crash after any of them. */
public enum Step {
    EPOCH_DECIDED,
    STANDBY_CAUGHT_UP,
    PROMOTION_RECORDED,
    PROMOTED,
    TIMELINE_DECIDED,
    TERM_OPENED,
    DEPOSED,
    HANDOVER_STOPPED,
    REWIND_RECORDED,
    REWOUND,
    REJOINED_DIRECTLY,
    SNAPSHOT_FETCHED,
    SNAPSHOT_INSTALLED,
    STANDBY_STARTED;

    /** The name in the node's log. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
