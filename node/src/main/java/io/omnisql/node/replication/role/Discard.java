package io.omnisql.node.replication.role;

import java.util.Locale;
import org.jboss.logging.Logger;

/** Why a node gives its copy of the database up. Operators and tests search the log for these names. */
public enum Discard {
    /** A check has proven the copy damaged. */
    DAMAGED,
    /** PostgreSQL has failed again and again at the copy's files. */
    RECOVERY_FAILS,
    /** The copy needs entries that the log no longer has. */
    LOG_TRIMMED,
    /** The copy has WAL that will never be decided, and cannot be rewound. */
    UNDECIDED_WAL,
    /** The copy has such WAL, and its rewind has failed. */
    REWIND_FAILED,
    /** PostgreSQL's timelines or WAL differ from the log's. */
    OTHER_HISTORY;

    /** The start of the log line, which the reason follows. */
    public static final String LINE = "Discarding this node's copy of the database: reason=";

    private static final Logger LOG = Logger.getLogger(Discard.class);

    /** The name in the log. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Logs that the node gives its copy up now. */
    public void log(String cause) {
        LOG.warnf("%s%s cause=%s", LINE, text(), cause);
    }
}
