package io.omnisql.node.pgwire;

import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.sql.Tokens;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;

/** Detects from its text whether a statement may leave state in the session that another session does not have. */
final class SessionTraces {
    /** Longer calls are not read to their end, because nested ones would take quadratic time. */
    private static final int CALL_TOKENS_MAX = 100;

    private static final Set<String> OF_TRANSACTION =
            Set.of("transaction", "transaction_read_only", "transaction_isolation", "transaction_deferrable");

    private SessionTraces() {}

    /** Whether it may leave temporary objects, a LISTEN, a cursor WITH HOLD, session-level locks or a statement prepared by SQL. */
    static boolean mayRemain(Tokens tokens) {
        if (tokens.is(0, "listen") || (tokens.is(0, "prepare") && prepares(tokens)) || tokens.find(0, "hold") > 0) {
            return true;
        }
        int into = tokens.isAny(0, "select", "with") ? tokens.find(1, "into") : -1;
        if ((into > 0 && tokens.isAny(into + 1, "temp", "temporary", "local", "global"))
                || changesUnknownSetting(tokens)) {
            return true;
        }
        if (tokens.is(0, "create")
                && (tokens.find(1, "temp") > 0
                        || tokens.find(1, "temporary") > 0
                        || EffectClassifier.targetsTemporarySchema(tokens))) {
            return true;
        }
        for (int i = 0; i < tokens.size(); i++) {
            String name = tokens.isSymbol(i + 1, "(") ? tokens.text(i).toLowerCase(Locale.ROOT) : "";
            if (name.startsWith("pg_advisory_lock") || name.startsWith("pg_try_advisory_lock")) {
                return true;
            }
        }
        return false;
    }

    /** Whether it changes a setting of the session whose name is a parameter or an expression. No other session can get that setting. */
    static boolean changesUnknownSetting(Tokens tokens) {
        return callsSetConfig(
                tokens,
                call -> !isLocal(tokens, call)
                        && !(Literals.value(tokens, call + 2) != null
                                && (tokens.isSymbol(call + 3, ",") || tokens.isSymbol(call + 3, "::"))));
    }

    /** Whether it may change a setting until the end of the transaction. */
    static boolean setsLocally(Tokens tokens) {
        int at = tokens.is(1, "session") ? 2 : 1;
        String name = tokens.is(0, "set") && at < tokens.size() ? tokens.name(at) : "";
        // An unreadable name may be transaction_read_only.
        return name == null
                || OF_TRANSACTION.contains(name.toLowerCase(Locale.ROOT))
                || (tokens.is(0, "set") && tokens.isAny(1, "local", "constraints"))
                || callsSetConfig(tokens, call -> !hasLastArgument(tokens, call, "false"));
    }

    /** Whether the effect of the set_config at this token certainly ends with the transaction. */
    static boolean isLocal(Tokens tokens, int call) {
        return hasLastArgument(tokens, call, "true");
    }

    private static boolean hasLastArgument(Tokens tokens, int call, String word) {
        int depth = 0;
        for (int i = call + 1; i < call + CALL_TOKENS_MAX; i++) {
            depth += tokens.isSymbol(i, "(") ? 1 : 0;
            if (tokens.isSymbol(i, ")") && --depth == 0) {
                return tokens.is(i - 1, word) && tokens.isSymbol(i - 2, ",");
            }
        }
        return false;
    }

    /** Whether it calls set_config at a token for which the condition holds. */
    static boolean callsSetConfig(Tokens tokens, IntPredicate condition) {
        for (int i = tokens.find(0, "set_config"); i >= 0; i = tokens.find(i + 1, "set_config")) {
            if (tokens.isSymbol(i + 1, "(") && condition.test(i)) {
                return true;
            }
        }
        return false;
    }

    /** Whether it is ANALYZE, or a VACUUM that does not lock its tables exclusively. Both affect only the node on which they run. */
    static boolean updatesStatistics(Tokens tokens) {
        return tokens.isAny(0, "analyze", "analyse", "vacuum") && tokens.find(1, "full") < 0;
    }

    /** Whether it prepares a statement by SQL, or drops one. */
    static boolean prepares(Tokens tokens) {
        return tokens.isAny(0, "prepare", "deallocate") && !tokens.is(1, "transaction");
    }
}
