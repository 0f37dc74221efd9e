package io.omnisql.node.sql;

import io.omnisql.node.sql.Classification.Refused;
import io.omnisql.node.sql.StatementEffect.Kind;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Classifies statements by their effect in a session whose transactions commit through the log. */
public final class EffectClassifier {
    /** Added to a client's BEGIN, because transactions are read-only by default in its session of PostgreSQL. */
    private static final String READ_WRITE = "\n READ WRITE";

    private static final String AND_CHAIN = " AND CHAIN";

    /** It fires no event trigger. */
    private static final Pattern REASSIGN = Pattern.compile("\\breassign\\s+owned\\s+by\\b", Pattern.CASE_INSENSITIVE);

    private EffectClassifier() {}

    /** Whether the text of an effect is a COMMIT or ROLLBACK that begins another transaction. */
    public static boolean chains(String end) {
        return end.endsWith(AND_CHAIN);
    }

    /** The effect of one statement. */
    public static StatementEffect classify(SqlStatement statement) {
        Tokens tokens = statement.tokens();
        if (tokens.areTooMany()) {
            return StatementEffect.refused(TooManyTokens.REFUSED, tokens);
        }
        if (tokens.size() == 0) {
            return StatementEffect.of(Kind.EMPTY, tokens);
        }
        if (tokens.isSymbol(0, "(")) {
            return query(tokens);
        }
        return byFirstWord(tokens, tokens.text(0).toLowerCase(Locale.ROOT));
    }

    private static StatementEffect byFirstWord(Tokens tokens, String first) {
        return switch (first) {
            case "select", "values", "table", "with", "declare" -> query(tokens);
            case "begin", "start" -> begin(tokens);
            case "commit", "end" -> tokens.is(1, "prepared") ? twoPhase(tokens) : end(Kind.COMMITS, "COMMIT", tokens);
            case "abort" -> end(Kind.ROLLS_BACK, "ROLLBACK", tokens);
            case "rollback" -> rollback(tokens);
            case "savepoint", "release" -> StatementEffect.of(Kind.CONTROLS, tokens);
            case "set", "reset" -> set(tokens);
            case "show", "discard", "deallocate", "fetch", "move", "close", "listen", "unlisten" ->
                StatementEffect.of(Kind.SESSION, tokens);
            case "prepare" -> tokens.is(1, "transaction") ? twoPhase(tokens) : StatementEffect.of(Kind.SESSION, tokens);
            case "do" -> block(tokens);
            case "explain" -> explain(tokens);
            case "copy" -> copy(tokens);
            case "vacuum", "checkpoint", "reindex", "cluster" -> StatementEffect.of(Kind.MAINTAINS, tokens);
            case "analyze", "analyse" -> StatementEffect.of(Kind.MAINTAINS, tokens);
            case "create", "alter", "drop", "comment", "grant", "revoke", "reassign", "refresh", "security", "import" ->
                ddl(tokens);
            case OversizedMessage.WORD -> StatementEffect.refused(OversizedMessage.refusal(tokens), tokens);
            // INSERT, LOCK, CALL, EXECUTE, NOTIFY and unknown statements.
            default -> StatementEffect.of(Kind.WRITES, tokens);
        };
    }

    // ---- transactions

    /** Adds READ WRITE unless the client chose an access mode. The session's default is READ ONLY, so that no write bypasses the log. */
    private static StatementEffect begin(Tokens tokens) {
        boolean saysAccess = false;
        for (int i = 1; i < tokens.size(); i++) {
            saysAccess |= tokens.are(i, "read", "only") || tokens.are(i, "read", "write");
        }
        String sql = saysAccess ? tokens.sql() : tokens.sql() + READ_WRITE;
        return new StatementEffect(Kind.BEGINS, sql, null);
    }

    private static StatementEffect rollback(Tokens tokens) {
        if (tokens.is(1, "prepared")) {
            return twoPhase(tokens);
        }
        return tokens.find(1, "to") > 0
                ? StatementEffect.of(Kind.CONTROLS, tokens)
                : end(Kind.ROLLS_BACK, "ROLLBACK", tokens);
    }

    /** Checks the syntax and returns a fixed text, because PostgreSQL gets a COMMIT only after the log has decided. */
    private static StatementEffect end(Kind kind, String verb, Tokens tokens) {
        int at = tokens.isAny(1, "work", "transaction") ? 2 : 1;
        boolean chains = tokens.are(at, "and", "chain");
        at += chains ? 2 : tokens.are(at, "and", "no", "chain") ? 3 : 0;
        if (at < tokens.size() || tokens.unterminated()) {
            String hint = "Write " + verb + ", or " + verb + AND_CHAIN + ".";
            return StatementEffect.refused(new Refused("42601", "syntax error after " + verb, hint), tokens);
        }
        return new StatementEffect(kind, chains ? verb + AND_CHAIN : verb, null);
    }

    /** The node executes these statements itself. Where they must fail, PostgreSQL gets a text with the same answer, and never the client's name. */
    private static StatementEffect twoPhase(Tokens tokens) {
        if (tokens.size() != 3 || tokens.is(0, "end") || Literals.value(tokens, 2) == null) {
            return StatementEffect.refused(
                    new Refused("42601", "syntax error in a transaction identifier", "Write it as '...' or E'...'."),
                    tokens);
        }
        return tokens.is(0, "prepare")
                ? new StatementEffect(Kind.COMMITS, "ROLLBACK", null)
                : new StatementEffect(Kind.FINISHES_PREPARED, tokens.text(0) + " PREPARED ''", null);
    }

    private static StatementEffect set(Tokens tokens) {
        if (tokens.is(1, "transaction")) {
            return StatementEffect.of(Kind.CONTROLS, tokens);
        }
        int name = tokens.isAny(1, "local", "session") ? 2 : 1;
        String setting = tokens.name(name);
        boolean isAssigned = tokens.is(name + 1, "to") || tokens.isSymbol(name + 1, "=");
        Refused refused = setting == null || !isAssigned
                ? null
                : SessionSettings.lexicalRefusal(setting, SettingClassifier.value(tokens, name + 2));
        return refused == null ? StatementEffect.of(Kind.SESSION, tokens) : StatementEffect.refused(refused, tokens);
    }

    // ---- queries

    private static StatementEffect query(Tokens tokens) {
        if (QueryClassifier.selectInto(tokens) > 0) {
            return ddl(tokens);
        }
        return StatementEffect.of(surelyReads(tokens) ? Kind.READS : Kind.WRITES, tokens);
    }

    /** Whether a query locks rows by SELECT ... FOR UPDATE or a weaker form, including in subqueries. */
    public static boolean locksRows(SqlStatement query) {
        Tokens tokens = query.tokens();
        for (int i = 0; i < tokens.size(); i++) {
            if (locksRows(tokens, i)) {
                return true;
            }
        }
        return false;
    }

    private static boolean locksRows(Tokens tokens, int at) {
        return tokens.is(at, "for") && tokens.isAny(at + 1, "update", "share", "no", "key");
    }

    /** Whether the query has no row lock and no write after WITH, and calls only functions that are known to read. */
    private static boolean surelyReads(Tokens tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            boolean locks = locksRows(tokens, i);
            boolean writes = tokens.isAny(i, "insert", "update", "delete", "merge") && !tokens.isSymbol(i - 1, ".");
            if (locks || writes) {
                return false;
            }
        }
        return !calls(tokens);
    }

    /**
     * Whether the statement may change settings of the session although its text does not show it: a block, a procedure, or a query without
     * tables that calls a function.
     */
    public static boolean mayChangeSettingsUnseen(Tokens tokens) {
        int from = tokens.find(1, "from");
        return tokens.isAny(0, "do", "call")
                || (tokens.is(0, "select")
                        && (from < 0 || callsAt(tokens, tokens.isSymbol(from + 2, ".") ? from + 3 : from + 1))
                        && tokens.find(1, "set_config") < 0
                        && calls(tokens));
    }

    /** Whether it calls a function that is not known to read only. */
    private static boolean calls(Tokens tokens) {
        for (int i = 0; i < tokens.size(); i++) {
            if (callsAt(tokens, i)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the token is the name in a call of a function that is not known to read only. */
    public static boolean callsAt(Tokens tokens, int i) {
        return tokens.isSymbol(i + 1, "(") && tokens.kind(i).isName() && !HarmlessFunctions.contains(tokens, i);
    }

    private static StatementEffect explain(Tokens tokens) {
        boolean executes = StatementClassifier.explainExecutes(tokens);
        int create = tokens.find(1, "create");
        if (executes && create > 0 && !tokens.isAny(create + 1, "temp", "temporary")) {
            return StatementEffect.refused(StatementClassifier.EXPLAIN_CREATES, tokens);
        }
        return StatementEffect.of(executes ? Kind.WRITES : Kind.READS, tokens);
    }

    private static StatementEffect copy(Tokens tokens) {
        int depth = 0;
        for (int i = 1; i < tokens.size(); i++) {
            if (tokens.isSymbol(i, "(")) {
                depth++;
            } else if (tokens.isSymbol(i, ")")) {
                depth--;
            } else if (depth == 0 && tokens.isAny(i, "from", "to")) {
                return copy(tokens, i);
            }
        }
        return StatementEffect.of(Kind.READS, tokens); // A syntax error, which PostgreSQL reports.
    }

    private static StatementEffect copy(Tokens tokens, int direction) {
        if (!tokens.isAny(direction + 1, "stdin", "stdout")) {
            return StatementEffect.refused(
                    Refused.unsupported(
                            "COPY from or to a file or program would use the files of one node only",
                            "Use COPY ... FROM STDIN or TO STDOUT (in psql: \\copy)."),
                    tokens);
        }
        boolean reads = tokens.is(direction, "to") && surelyReads(tokens);
        return StatementEffect.of(reads ? Kind.READS : Kind.WRITES, tokens);
    }

    // ---- DDL

    private static StatementEffect block(Tokens tokens) {
        return REASSIGN.matcher(tokens.sql()).find()
                ? StatementEffect.refused(
                        Refused.unsupported(
                                "REASSIGN OWNED in a DO block cannot be replicated", "Execute the statement itself."),
                        tokens)
                : StatementEffect.of(Kind.WRITES, tokens);
    }

    private static StatementEffect ddl(Tokens tokens) {
        Refused refused = clusterWide(tokens);
        if (refused != null) {
            return StatementEffect.refused(refused, tokens);
        }
        if (tokens.are(0, "drop", "database")) {
            return StatementEffect.of(Kind.MAINTAINS, tokens); // No client owns a database, so it changes nothing.
        }
        if (!PasswordRewriter.isReadable(tokens)) {
            return StatementEffect.refused(
                    Refused.unsupported("a password in U&'...' cannot be read", "Write it as '...' or E'...'."),
                    tokens);
        }
        if (isTemporary(tokens)) {
            return StatementEffect.of(Kind.WRITES, tokens);
        }
        String obstacle = TableAsQuery.obstacle(tokens.sql());
        return obstacle == null
                ? new StatementEffect(Kind.DDL, withoutConcurrently(tokens), null)
                : StatementEffect.refused(
                        Refused.unsupported(obstacle, "Use a temporary table, or write the query itself."), tokens);
    }

    /**
     * Removes CONCURRENTLY for an index or DETACH PARTITION: it needs several transactions, which cannot be one log entry. The table is
     * locked instead.
     */
    private static String withoutConcurrently(Tokens tokens) {
        boolean detaches = tokens.are(0, "alter", "table") && tokens.find(1, "detach") > 0;
        int index = tokens.is(1, "unique") ? 2 : 1;
        int word = detaches ? tokens.size() - 1 : index + 1;
        // Anywhere else the word's neighbours could join, for example to the start of a comment.
        return (detaches || (tokens.isAny(0, "create", "drop") && tokens.is(index, "index")))
                        && tokens.is(word, "concurrently")
                ? tokens.sql().substring(0, tokens.start(word)) + tokens.sql().substring(tokens.end(word))
                : tokens.sql();
    }

    private static @Nullable Refused clusterWide(Tokens tokens) {
        if (tokens.are(0, "alter", "system")) {
            return Refused.unsupported("ALTER SYSTEM would change one node only", "Use the node's settings.");
        }
        if (tokens.are(0, "create", "database")) {
            return Refused.unsupported("a cluster has one database", "Use a schema, or a cluster of its own.");
        }
        return tokens.isAny(1, "tablespace", "subscription", "publication")
                ? Refused.unsupported(
                        tokens.text(1).toUpperCase(Locale.ROOT) + " concerns one node's files or connections",
                        "The cluster replicates by its own log.")
                : null;
    }

    /** Whether the statement concerns temporary objects, which other nodes never see. */
    private static boolean isTemporary(Tokens tokens) {
        int what = tokens.are(1, "or", "replace") ? 3 : 1;
        boolean isDeclared = tokens.is(0, "create")
                && (tokens.isAny(what, "temp", "temporary")
                        || (tokens.isAny(what, "local", "global") && tokens.isAny(what + 1, "temp", "temporary")));
        int into = QueryClassifier.selectInto(tokens);
        boolean isSelected = into > 0 && tokens.isAny(into + 1, "temp", "temporary", "local", "global");
        return isDeclared || isSelected || targetsTemporarySchema(tokens);
    }

    /** Whether the object of a DDL statement is in the schema pg_temp. The name also occurs in search paths, queries and expressions. */
    public static boolean targetsTemporarySchema(Tokens tokens) {
        for (int i = 1;
                i < tokens.size() && !tokens.isSymbol(i, "(") && !tokens.isAny(i, "as", "from", "add", "alter");
                i++) {
            if (tokens.isSymbol(i + 1, ".")) {
                return !tokens.is(0, "select") && "pg_temp".equals(tokens.name(i));
            }
        }
        return false;
    }
}
