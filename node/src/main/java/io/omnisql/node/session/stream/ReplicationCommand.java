package io.omnisql.node.session.stream;

import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.postgres.protocol.SqlFailure;
import io.omnisql.node.postgres.protocol.SqlState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a query on a replication connection does. PostgreSQL tells that from its first word, before which it allows no comment. */
enum ReplicationCommand {
    /** It starts a stream of logical changes. */
    START,
    /** It is SQL, or another command that a client may use. */
    OTHER;

    private static final Pattern RESTRICTED =
            pattern("(START_REPLICATION|(CREATE|ALTER|DROP)_REPLICATION_SLOT|BASE_BACKUP|UPLOAD_MANIFEST)");

    private static final String SLOT = "\\s+(?<quote>\"?)(?<slot>\\w+)\\k<quote>";
    private static final Pattern START_LOGICAL = pattern("START_REPLICATION\\s+SLOT" + SLOT + "\\s+LOGICAL\\s");
    private static final Pattern CREATE_LOGICAL =
            pattern("CREATE_REPLICATION_SLOT" + SLOT + "(\\s+TEMPORARY)?\\s+LOGICAL\\s");
    private static final Pattern CHANGE = pattern("(ALTER|DROP)_REPLICATION_SLOT" + SLOT);

    private static Pattern pattern(String start) {
        return Pattern.compile("\\s*+" + start, Pattern.CASE_INSENSITIVE);
    }

    /** Throws {@link SqlFailure} for a command of physical replication, and for one that names the node's own slot. */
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

    private static boolean matches(Pattern command, String query) {
        Matcher found = command.matcher(query);
        if (!found.lookingAt()) {
            return false;
        }
        if (found.group("slot").equalsIgnoreCase(PostgresServer.SYNCHRONOUS_STANDBY)) {
            throw new SqlFailure(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "replication slot \"" + PostgresServer.SYNCHRONOUS_STANDBY + "\" is OmniSQL's own");
        }
        return true;
    }
}
