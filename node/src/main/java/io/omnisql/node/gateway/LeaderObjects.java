package io.omnisql.node.gateway;

import io.omnisql.node.sql.EffectClassifier;
import io.omnisql.node.sql.Tokens;
import java.util.Map;
import java.util.Set;

/**
 * The functions and tables for which a query needs the leader, although a READ ONLY transaction of any node would execute it without an
 * error. Names have no schema, so a query may go to the leader unnecessarily.
 *
 * @param functions all functions of the database
 */
public record LeaderObjects(Map<String, Need> functions, Set<String> unloggedTables) {
    /** For a database whose catalog could not be read yet. */
    public static final LeaderObjects UNKNOWN = new LeaderObjects(Map.of(), Set.of());

    /** Columns, views and functions whose values mean something only on the node that runs the transactions. */
    private static final Set<String> BUILT_IN = Set.of(
            "ctid",
            "xmin",
            "xmax",
            "txid_current",
            "txid_current_snapshot",
            "txid_status",
            "pg_current_snapshot",
            "pg_current_xact_id",
            "pg_xact_status",
            "pg_backend_pid",
            "pg_blocking_pids",
            "pg_safe_snapshot_blocking_pids",
            "pg_isolation_test_session_is_blocked",
            "pg_locks",
            "pg_stat_activity");

    /** What a query needs of the leader. Each value includes the earlier ones. */
    public enum Need {
        NOTHING,
        /** It reads values that only the leader has. */
        READ,
        /** It sends notifications, takes locks, or would catch the error that reveals its write. */
        WRITE,
        /** It leaves temporary tables or locks in the session. */
        SESSION
    }

    /** The greatest need of the objects that a statement names. */
    public Need needOf(Tokens tokens) {
        Need greatest = Need.NOTHING;
        for (int i = 0; i < tokens.size(); i++) {
            Need need = needOf(tokens, i);
            greatest = need.compareTo(greatest) > 0 ? need : greatest;
        }
        return greatest;
    }

    private Need needOf(Tokens tokens, int i) {
        String name = tokens.name(i);
        if (name == null) {
            return Need.NOTHING;
        }
        if (tokens.isSymbol(i + 1, "(") && !BUILT_IN.contains(name)) {
            return functions.getOrDefault(name, Need.NOTHING);
        }
        return BUILT_IN.contains(name) || unloggedTables.contains(name) ? Need.READ : Need.NOTHING;
    }

    /** Whether a statement seems to call a function that this node does not have yet. */
    public boolean lacksFunctionOf(Tokens tokens) {
        for (int i = 1; i < tokens.size(); i++) {
            if (EffectClassifier.callsAt(tokens, i)
                    && !isAlias(tokens, i)
                    && !functions.containsKey(String.valueOf(tokens.name(i)))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAlias(Tokens tokens, int i) {
        return tokens.isAny(i - 1, "as", "with", "recursive") || tokens.isSymbol(i - 1, ")");
    }
}
