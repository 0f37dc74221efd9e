package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.sql.Classification;
import io.omnisql.node.sql.Classification.CopyOut;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.omnisql.node.sql.Classification.Read;
import io.omnisql.node.sql.Classification.Refused;
import io.omnisql.node.sql.Classification.Session;
import io.omnisql.node.sql.Classification.TransactionControl;
import io.omnisql.node.sql.Classification.Transactional;
import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.SqlStatement;
import io.omnisql.node.sql.StatementClassifier;
import io.omnisql.node.sql.StatementEffect;
import io.omnisql.node.sql.Tokens;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One statement of a client with its classification, and its effect in a session whose transactions commit through the log. */
record Classified(SqlStatement statement, Classification kind, StatementEffect effect) {
    /**
     * Texts in queries that only the client's own session or only this node can answer, for example because OIDs can differ.
     * Such queries run on this node, after a wait that is at least as strong as the requested read level.
     */
    private static final Pattern BOUND_TO_THIS_NODE = Pattern.compile(
            "pg_|information_schema|current_setting|currval|lastval|regclass|regtype|regproc|ctid|tableoid",
            Pattern.CASE_INSENSITIVE);

    private static final Refused ESCAPES_IN_DDL = new Refused(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a DDL statement cannot contain a backslash while standard_conforming_strings is off",
            "Turn the setting on, and write backslash escapes as E'...'.");

    String sql() {
        return statement.sql();
    }

    /** This query, classified as one that has effects. */
    Classified asWrite(boolean needsSession) {
        Classification write = needsSession || !isLoggable() || changesSettings() || needsTransactions()
                ? new Transactional()
                : new Classification.Write();
        return new Classified(statement, write, new StatementEffect(StatementEffect.Kind.WRITES, effect.sql(), null));
    }

    /** This statement in a session with {@code standard_conforming_strings} off. No other session may execute its text. */
    Classified withBackslashEscapes() {
        if (effect.kind() == StatementEffect.Kind.DDL && dependsOnStringRules()) {
            var refused = new StatementEffect(StatementEffect.Kind.REFUSED, sql(), ESCAPES_IN_DDL);
            return new Classified(statement, ESCAPES_IN_DDL, refused);
        }
        return switch (kind) {
            case Read read -> new Classified(statement, new Read(false, read.changesSettings()), effect);
            case Classification.Write() -> new Classified(statement, new Transactional(), effect);
            default -> this;
        };
    }

    /** Whether {@code standard_conforming_strings} may change the meaning of its text. */
    boolean dependsOnStringRules() {
        return sql().indexOf('\\') >= 0;
    }

    /** Whether it changes a setting until the end of the transaction, so that the next statements must run in the same one. */
    boolean setsLocally() {
        return !(kind instanceof OmnisqlSetting) && !isLogged() && SessionTraces.setsLocally(statement.tokens());
    }

    /** The error for a statement that is never executed; null if it may be executed. */
    @Nullable
    SqlError refusal() {
        try {
            if (kind instanceof OmnisqlSetting setting) {
                ClientSettings.requireKnown(setting.name());
            }
        } catch (InvalidSetting invalid) {
            return invalid.error();
        }
        return kind instanceof Refused refused
                ? SqlError.withHint(refused.sqlState(), refused.reason(), refused.hint())
                : null;
    }

    /**
     * Whether it needs a session whose transactions commit through the log. LISTEN also needs one, because all notifications come from
     * there, and so do questions about earlier transactions. VACUUM and ANALYZE must reach the leader, which plans most queries.
     */
    boolean needsTransactions() {
        Tokens tokens = statement.tokens();
        if (tokens.is(0, "listen")
                || tokens.are(0, "discard", "sequences")
                || SessionTraces.updatesStatistics(tokens)
                || tokens.find(0, "lastval") >= 0
                || tokens.find(0, "currval") >= 0) {
            return true;
        }

        // On a follower, a SERIALIZABLE transaction that only reads could see what no serial order of the others gives.
        boolean beginsWritable = effect.kind() == StatementEffect.Kind.BEGINS
                && kind instanceof TransactionControl control
                && (control.access() != TransactionControl.Access.READ_ONLY || tokens.find(1, "serializable") > 0);
        boolean mayWriteUnseen = kind instanceof Read read
                && effect.needsTransaction()
                && (!read.mayBeLogged() || EffectClassifier.locksRows(statement));
        boolean copiesWhileWriting = kind instanceof CopyOut && EffectClassifier.locksRows(statement);
        return beginsWritable
                || mayWriteUnseen
                || copiesWhileWriting
                || kind instanceof Transactional
                || (kind instanceof Refused && effect.refusal() == null);
    }

    /** Whether it creates a temporary table, or executes a block or procedure that may do so. */
    boolean mayCreateTemporaryTable() {
        return kind instanceof Transactional
                && effect.kind() == StatementEffect.Kind.WRITES
                && !statement.tokens().isAny(0, "copy", "lock", "notify", "truncate");
    }

    /**
     * Whether it has an effect in a READ ONLY transaction, too, but only on the leader: nobody on this node listens, and a lock here would
     * stop the applier.
     */
    boolean isForLeaderOnly() {
        return statement.tokens().isAny(0, "lock", "notify");
    }

    /** Whether it sets, releases or returns to a savepoint. */
    boolean usesSavepoint() {
        return effect.kind() == StatementEffect.Kind.CONTROLS
                && !statement.tokens().is(0, "set");
    }

    /**
     * PostgreSQL's error for this statement outside a transaction block; null if it needs no block. PostgreSQL cannot report it in the node's
     * implicit transaction, because it takes the node's BEGIN for the client's.
     */
    @Nullable
    SqlError outsideBlock() {
        Tokens tokens = statement.tokens();
        String name = switch (verb()) {
            case "LOCK" -> "LOCK TABLE";
            case "DECLARE" -> tokens.are(tokens.find(2, "cursor") + 1, "with", "hold") ? null : "DECLARE CURSOR";
            case "SAVEPOINT" -> "SAVEPOINT";
            case "RELEASE" -> "RELEASE SAVEPOINT";
            case "ROLLBACK" -> usesSavepoint() ? "ROLLBACK TO SAVEPOINT" : null;
            default -> null;
        };
        return name == null ? null : SqlError.of("25P01", name + " can only be used in transaction blocks");
    }

    /** Whether it goes through the log. */
    boolean isLogged() {
        return StatementClassifier.isLogged(kind);
    }

    /** Whether a log entry may contain it. */
    boolean isLoggable() {
        return isLogged() || kind instanceof Classification.Empty || (kind instanceof Read read && read.mayBeLogged());
    }

    /** Whether it reads table contents, so that the read level applies. */
    boolean readsTables() {
        boolean showsOnly =
                statement.tokens().is(0, "show") || statement.tokens().is(0, "explain");
        return (kind instanceof Read && !showsOnly) || kind instanceof CopyOut;
    }

    /** Whether it reads tables, or looks up objects that another client may have just created. The read level applies to both. */
    boolean needsReadLevel() {
        Tokens tokens = statement.tokens();
        int name = tokens.is(1, "session") ? 2 : 1;
        boolean setsRole = tokens.is(0, "set") && tokens.is(name, "role") && tokens.find(name, "none") < 0;
        return readsTables() || setsRole || tokens.isAny(0, "explain", "prepare", "reindex", "cluster");
    }

    /** Whether another node's PostgreSQL would answer the same. */
    boolean isPortable() {
        return kind instanceof Read read
                && read.mayBeLogged()
                && !read.changesSettings()
                && !EffectClassifier.mayChangeSettingsUnseen(statement.tokens())
                && !BOUND_TO_THIS_NODE.matcher(sql()).find();
    }

    /** Whether the session's settings or role may differ afterwards. */
    boolean changesSettings() {
        return switch (kind) {
            case Session session -> session.changesSettings();
            case Read read -> read.changesSettings();
            case OmnisqlSetting setting -> setting.verb() != OmnisqlSetting.Verb.SHOW;
            default -> kind instanceof TransactionControl;
        };
    }

    /** Whether its result may have columns. False means that it certainly has none. */
    boolean mayGiveRows() {
        boolean isPlainWrite = statement.tokens().isAny(0, "insert", "update", "delete", "merge");
        return !isPlainWrite || statement.tokens().find(0, "returning") >= 0;
    }

    /** Whether PostgreSQL may have fewer prepared statements afterwards. */
    boolean forgetsStatements() {
        return statement.tokens().is(0, "deallocate") || statement.tokens().is(0, "discard");
    }

    /** The name in PREPARE TRANSACTION, COMMIT PREPARED or ROLLBACK PREPARED; null for other statements. */
    @Nullable
    String gid() {
        boolean hasName = effect.kind() == StatementEffect.Kind.FINISHES_PREPARED
                || statement.tokens().are(0, "prepare", "transaction");
        return hasName ? Literals.value(statement.tokens(), 2) : null;
    }

    boolean isTransactionControl() {
        return kind instanceof TransactionControl;
    }

    /** Whether it is SHOW omnisql.applied_index. The node answers it, because PostgreSQL does not know the value. */
    boolean showsAppliedIndex() {
        return kind instanceof OmnisqlSetting setting
                && setting.verb() == OmnisqlSetting.Verb.SHOW
                && setting.name().equals(ClientSettings.APPLIED_INDEX);
    }

    /** The name in SHOW name, in lower case; empty for any other statement. */
    String shownSetting() {
        boolean isShow = statement.tokens().is(0, "show") && statement.tokens().size() == 2;
        return isShow ? statement.tokens().text(1).toLowerCase(Locale.ROOT) : "";
    }

    /** The text for the client's own PostgreSQL session. It equals the statement in most cases. */
    String localSql() {
        return switch (kind) {
            case TransactionControl control -> control.localSql();
            case OmnisqlSetting setting when setting.name().equals("*") -> showAll();
            default -> sql();
        };
    }

    private static String showAll() {
        return ClientSettings.NAMES.stream()
                .map(name -> "('" + ClientSettings.PREFIX + name + "', pg_catalog.current_setting('"
                        + ClientSettings.PREFIX + name + "', true))")
                .collect(Collectors.joining(
                        ", ", "SELECT name, setting FROM (VALUES ", ") AS settings (name, setting)"));
    }

    Map<String, String> hints() {
        return statement.hints();
    }

    /** The first word in upper case, for error messages. */
    String verb() {
        return statement.isEmpty() ? "" : statement.tokens().text(0).toUpperCase(Locale.ROOT);
    }
}
