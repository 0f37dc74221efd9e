package io.omnisql.node.session.stream;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a query on a replication connection does. PostgreSQL tells that from its first word, before which it allows no comment. */
enum ReplicationCommand {
    /** It starts a stream of logical changes or of WAL. */
    START,
    /** It is SQL, or another command that a client may use. */
    OTHER;

    private static final Pattern RESTRICTED =
            pattern("(START_REPLICATION|(CREATE|ALTER|DROP)_REPLICATION_SLOT|BASE_BACKUP|UPLOAD_MANIFEST)");

    private static final String SLOT = "\\s+(?<quote>\"?)(?<slot>\\w+)\\k<quote>";
    private static final Pattern START_LOGICAL = pattern("START_REPLICATION\\s+SLOT" + SLOT + "\\s+LOGICAL\\s");
    private static final Pattern CREATE_LOGICAL =
            pattern("CREATE_REPLICATION_SLOT" + SLOT + "(\\s+TEMPORARY)?\\s+LOGICAL\\s");
    private static final Pattern START_PHYSICAL =
            pattern("START_REPLICATION(\\s+SLOT" + SLOT + ")?(\\s+PHYSICAL)?\\s+\\p{XDigit}+/");
    private static final Pattern CREATE_PHYSICAL =
            pattern("CREATE_REPLICATION_SLOT" + SLOT + "(\\s+TEMPORARY)?\\s+PHYSICAL\\b");
    private static final Pattern BACKUP = pattern("BASE_BACKUP");
    private static final Pattern CHANGE = pattern("(ALTER|DROP)_REPLICATION_SLOT" + SLOT);

    private static Pattern pattern(String start) {
        return Pattern.compile("\\s*+" + start, Pattern.CASE_INSENSITIVE);
    }

    /**
     * For a connection of logical replication. Throws {@link SqlFailure} for a command of physical replication, and for one that names
     * a slot of the node.
     */
    static ReplicationCommand of(String query) {
        if (!RESTRICTED.matcher(query).lookingAt()) {
            return OTHER;
        }
        if (matches(START_LOGICAL, query)) {
            return START;
        }
        if (matches(CREATE_LOGICAL, query) || matches(CHANGE, query)) {
            return OTHER;
        }
        throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "only commands of logical replication are supported");
    }

    /** Reads a command on a connection of physical replication. */
    static ReplicationCommand ofPhysical(String query) {
        if (matches(START_PHYSICAL, query)) {
            return START;
        }
        if (!RESTRICTED.matcher(query).lookingAt()
                || BACKUP.matcher(query).lookingAt()
                || matches(CREATE_PHYSICAL, query)
                || matches(CHANGE, query)) {
            return OTHER;
        }
        throw new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED,
                "this command is not supported on a connection of physical replication");
    }

    private static boolean matches(Pattern command, String query) {
        Matcher found = command.matcher(query);
        if (!found.lookingAt()) {
            return false;
        }
        String slot = found.group("slot");
        if (PostgresServer.SYNCHRONOUS_STANDBY.equalsIgnoreCase(slot) || Names.ANCHOR_SLOT.equalsIgnoreCase(slot)) {
            throw new SqlFailure(SqlState.INSUFFICIENT_PRIVILEGE, "replication slot \"" + slot + "\" is OmniSQL's own");
        }
        return true;
    }
}
