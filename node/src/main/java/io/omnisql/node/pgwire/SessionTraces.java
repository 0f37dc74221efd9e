package io.omnisql.node.pgwire;

import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.Tokens;
import java.util.Locale;

/** Detects from its text whether a statement may leave state in the session that another session does not have. */
final class SessionTraces {
    private SessionTraces() {}

    /** Whether it may leave temporary objects, a LISTEN, a cursor WITH HOLD, session-level locks or a statement prepared by SQL. */
    static boolean mayRemain(Tokens tokens) {
        if (tokens.isAny(0, "listen", "prepare") || tokens.find(0, "hold") > 0) {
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

    /** Whether it is ANALYZE, or a VACUUM that does not lock its tables exclusively. Both affect only the node on which they run. */
    static boolean updatesStatistics(Tokens tokens) {
        return tokens.isAny(0, "analyze", "analyse", "vacuum") && tokens.find(1, "full") < 0;
    }

    /** Whether it prepares a statement by SQL, or drops one. */
    static boolean prepares(Tokens tokens) {
        return tokens.isAny(0, "prepare", "deallocate") && !tokens.is(1, "transaction");
    }
}
