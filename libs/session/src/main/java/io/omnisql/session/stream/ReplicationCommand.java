package io.omnisql.session.stream;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.sql.Dialect;
import io.omnisql.postgres.sql.Lexer;
import io.omnisql.postgres.sql.Lexer.Token;
import io.omnisql.session.cluster.Replication;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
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
            pattern("CREATE_REPLICATION_SLOT" + SLOT + "(?<temporary>\\s+TEMPORARY)?\\s+LOGICAL\\s");
    private static final Pattern START_PHYSICAL =
            pattern("START_REPLICATION(\\s+SLOT" + SLOT + ")?(\\s+PHYSICAL)?\\s+\\p{XDigit}+/");
    private static final Pattern CREATE_PHYSICAL =
            pattern("CREATE_REPLICATION_SLOT" + SLOT + "(?<temporary>\\s+TEMPORARY)?\\s+PHYSICAL\\b");
    private static final Pattern BACKUP = pattern("BASE_BACKUP");
    private static final Pattern CHANGE = pattern("(ALTER|DROP)_REPLICATION_SLOT" + SLOT);

    private static final Set<String> OFF = Set.of("false", "off", "0");

    private static Pattern pattern(String start) {
        return Pattern.compile("\\s*+" + start, Pattern.CASE_INSENSITIVE);
    }

    /**
     * For a connection of logical replication. Throws {@link SqlFailure} for a command of physical replication, for one that names
     * a slot of the node, and for one that makes a slot which no later leader would have.
     */
    static ReplicationCommand of(String query) {
        if (!RESTRICTED.matcher(query).lookingAt()) {
            return OTHER;
        }
        if (matches(START_LOGICAL, query)) {
            return START;
        }
        if (matches(CREATE_LOGICAL, query) || matches(CHANGE, query)) {
            refuseLocalSlot(query);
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
            refuseLocalSlot(query);
            return OTHER;
        }
        throw new SqlFailure(
                SqlState.FEATURE_NOT_SUPPORTED,
                "this command is not supported on a connection of physical replication");
    }

    /** The slot for which this command of the kind {@link #START} turns {@code two_phase} on for good; empty if it does not. */
    static Optional<String> twoPhaseSlot(String start) {
        Matcher found = START_LOGICAL.matcher(start);
        return found.lookingAt() && hasTwoPhase(start.substring(found.end()))
                ? Optional.of(found.group("slot").toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    private static void refuseLocalSlot(String query) {
        Matcher physical = CREATE_PHYSICAL.matcher(query);
        Matcher logical = CREATE_LOGICAL.matcher(query);
        Matcher change = CHANGE.matcher(query);
        if ((physical.lookingAt() && physical.group("temporary") == null)
                || (logical.lookingAt()
                        && logical.group("temporary") == null
                        && hasTwoPhase(query.substring(logical.end())))
                || (change.lookingAt() && hasTwoPhase(query.substring(change.end())))) {
            throw new SqlFailure(Replication.LOCAL_SLOT);
        }
    }

    /** An option without a value is on. */
    private static boolean hasTwoPhase(String options) {
        var lexer = new Lexer(options.getBytes(StandardCharsets.UTF_8), Dialect.STANDARD);
        while (lexer.next() != Token.END) {
            if (lexer.token() != Token.STRING && lexer.value().equals("two_phase")) {
                return lexer.next() == Token.END || !OFF.contains(lexer.value().toLowerCase(Locale.ROOT));
            }
        }
        return false;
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
