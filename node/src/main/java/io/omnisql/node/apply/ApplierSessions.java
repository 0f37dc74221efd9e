package io.omnisql.node.apply;

import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.PostgresInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The applier's sessions, one for each role for which it recently executed commands. Each session is logged in as that role, so PostgreSQL
 * itself enforces the role's rights, and no statement can switch back to higher ones. Used by the applier's thread only.
 */
final class ApplierSessions implements AutoCloseable {
    private static final int SESSIONS_MAX = 8;
    private static final float LOAD = 0.75f;
    private static final Duration OPEN_MAX = Duration.ofSeconds(10);
    private static final Map<String, String> OPTIONS = Map.ofEntries(
            Map.entry("synchronous_commit", "off"),
            Map.entry("role", "none"),
            Map.entry("local_preload_libraries", ""),
            Map.entry("debug_print_plan", "off"),
            Map.entry("log_parameter_max_length_on_error", "0"),
            Map.entry("jit", "off"),
            Map.entry("synchronize_seqscans", "off"),
            Map.entry("max_parallel_workers_per_gather", "0"),
            Map.entry("statement_timeout", "0"),
            Map.entry("lock_timeout", "0"),
            Map.entry("transaction_timeout", "0"),
            Map.entry("idle_in_transaction_session_timeout", "0"),
            Map.entry("idle_session_timeout", "0"),
            Map.entry("default_transaction_isolation", "read committed"),
            Map.entry("default_transaction_read_only", "off"),
            Map.entry("client_min_messages", "notice"),
            Map.entry("application_name", "omnisql applier"));

    private static final String TOO_MANY_CONNECTIONS = "53300";

    private final PostgresInstance postgres;
    private final String database;
    private final OutcomeBuilder outcomes;
    private final LinkedHashMap<String, ApplierSession> sessions = new LinkedHashMap<>(SESSIONS_MAX, LOAD, true);

    ApplierSessions(PostgresInstance postgres, String database, OutcomeBuilder outcomes) {
        this.postgres = postgres;
        this.database = database;
        this.outcomes = outcomes;
    }

    /** A session of one role. */
    record ApplierSession(PostgresSession session, GroupTransaction transaction) {}

    /**
     * The role's session; opens it if there is none. If the role's CONNECTION LIMIT is reached, terminates the role's sessions and fails:
     * a retry can then succeed.
     */
    ApplierSession of(String role, AppliedLedger ledger) throws IOException {
        try {
            ApplierSession known = sessions.get(role);
            return known == null ? open(role, ledger) : known;
        } catch (PostgresError e) {
            if (e.sqlState().equals(TOO_MANY_CONNECTIONS)) {
                ledger.endSessionsOf(role);
            }
            throw e;
        }
    }

    private ApplierSession open(String role, AppliedLedger ledger) throws IOException {
        if (sessions.size() >= SESSIONS_MAX) {
            Iterator<ApplierSession> eldest = sessions.values().iterator();
            eldest.next().session().close();
            eldest.remove();
        }
        PostgresSession session = open(role);
        try {
            ledger.hideFromCapture(session);
        } catch (IOException | RuntimeException e) {
            session.close();
            throw e;
        }
        session.in().beforeLarge(outcomes::expectLarge);
        var fresh = new ApplierSession(session, new GroupTransaction(new Pipeline(session), outcomes));
        sessions.put(role, fresh);
        return fresh;
    }

    /** Whether there is a session of the role. */
    boolean has(String role) {
        return sessions.containsKey(role);
    }

    /** Closes the role's session, even within a transaction. It is opened again when needed. */
    void drop(String role) {
        ApplierSession dropped = sessions.remove(role);
        if (dropped != null) {
            dropped.session().close();
        }
    }

    /** Opens a session of the superuser for the ledger. */
    PostgresSession system() throws IOException {
        return open(postgres.superuser());
    }

    private PostgresSession open(String role) throws IOException {
        Map<String, String> options = new TreeMap<>(OPTIONS);
        if (role.equals(postgres.superuser())) {
            options.putAll(DatabaseBootstrap.SUPERUSER_OPTIONS);
        }
        return PostgresSession.open(postgres.socketAddress(), role, database, options, OPEN_MAX);
    }

    /** Drops all prepared statements. To be called after a catalog change: cached plans may return other columns. */
    void forgetStatements() throws IOException {
        for (ApplierSession session : sessions.values()) {
            session.transaction().forgetStatements();
        }
    }

    /** Closes all sessions. They are opened again when needed. */
    @Override
    public void close() {
        sessions.values().forEach(session -> session.session().close());
        sessions.clear();
    }
}
