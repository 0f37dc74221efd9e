package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgprotocol.SqlState;
import io.omnisql.node.pgwire.ClientSettings.InvalidSetting;
import io.omnisql.node.sql.Classification.OmnisqlSetting;
import io.omnisql.node.sql.ReadOnlyDefault;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.sql.SessionSettings;
import io.omnisql.node.sql.Tokens;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node's copy of a client's session state: its omnisql settings, its role, and the settings that go to other nodes with its writes.
 * PostgreSQL is authoritative. After a statement that may have changed the state, the node reads it again from PostgreSQL before the next
 * statement that depends on it.
 */
final class SessionState {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int PREPARED_TEXTS_MAX = 100;
    /** Attempts to read the state. A cancel request for the previous statement may hit this query instead. */
    private static final int ATTEMPTS = 20;

    /** Restores the default that a session needs between transactions, because a function may have changed it. */
    static final String RESTORE_READ_ONLY = "SET default_transaction_read_only = on";

    /** Reads the default that ALTER ROLE or ALTER DATABASE has set. In the session itself, the node's own value hides it. */
    private static final String ROLE_READS_ONLY =
            "SELECT '" + ReadOnlyDefault.NAME + "', pg_catalog.split_part(c.setting, '=', 2)"
                    + " FROM pg_catalog.pg_db_role_setting s, pg_catalog.unnest(s.setconfig) AS c (setting)"
                    + " WHERE pg_catalog.starts_with(c.setting, '" + ReadOnlyDefault.NAME + "=')"
                    + " AND s.setdatabase OPERATOR(pg_catalog.=) ANY (ARRAY[0::pg_catalog.oid, (SELECT d.oid FROM pg_catalog.pg_database d"
                    + " WHERE d.datname OPERATOR(pg_catalog.=) pg_catalog.current_database())])"
                    + " AND s.setrole OPERATOR(pg_catalog.=) ANY (ARRAY[0::pg_catalog.oid, (SELECT r.oid FROM pg_catalog.pg_roles r"
                    + " WHERE r.rolname OPERATOR(pg_catalog.=) session_user)])"
                    + " ORDER BY s.setrole OPERATOR(pg_catalog.=) 0::pg_catalog.oid, s.setdatabase OPERATOR(pg_catalog.=) 0::pg_catalog.oid LIMIT 1";

    private final ClientSettings defaults;
    private final long sessionHigh = RANDOM.nextLong();
    private final long sessionLow = RANDOM.nextLong();
    private final List<SqlError> warnings = new ArrayList<>();
    private final List<String> preparedTexts = new ArrayList<>();
    private final ChangedSettings changed = new ChangedSettings();
    private final ChangedSettings unknownToLeader = new ChangedSettings();
    private ClientSettings settings;
    private @Nullable ClientFacts facts;
    private boolean isStale = true;
    private Future<?> lastRefresh = Future.succeededFuture();
    private boolean mustRestoreReadOnly;
    private boolean startedReadOnly;
    /** The client's choice of the default for its transactions; null if it has made none. */
    private @Nullable Boolean readsOnly;
    /** The default of the client's role. */
    private boolean roleReadsOnly;

    private long writes;
    private @Nullable String usedKey;
    private boolean mayHaveTemporaryTables;
    private boolean hasWrittenUnseen;
    /** See {@link #boundToLeader}; -1 if there is nothing to lose. */
    private long boundSince = -1;

    SessionState(ClientSettings defaults) {
        this.defaults = defaults;
        this.settings = defaults;
    }

    ClientSettings settings() {
        return settings;
    }

    ClientSettings defaults() {
        return defaults;
    }

    /** A statement may have created a temporary table, which can have the name of another table. */
    void mayHaveCreatedTemporaryTable() {
        mayHaveTemporaryTables = true;
    }

    /** Whether only the session itself knows which table a name means. */
    boolean mayHaveTemporaryTables() {
        return mayHaveTemporaryTables;
    }

    /** A query that seemed to read has written, for example by a function behind a view. */
    void wroteUnseen() {
        hasWrittenUnseen = true;
    }

    /** Whether every query in a transaction block counts as a write. With pg_temp first in the search path, one may create that schema. */
    boolean mayWriteUnseen() {
        return hasWrittenUnseen
                || (facts != null
                        && facts.settings().getOrDefault("search_path", "").startsWith("pg_temp"));
    }

    /**
     * The session has temporary tables, locks, subscriptions or the like, which other nodes do not know.
     *
     * @param othersEpochs how often other nodes have begun to run transactions until now
     */
    void boundToLeader(long othersEpochs) {
        boundSince = boundSince < 0 ? othersEpochs : boundSince;
    }

    /** See {@link #boundToLeader}. */
    boolean isBoundToLeader() {
        return boundSince >= 0;
    }

    /** Whether other nodes have run transactions since then. */
    boolean hasLostLeader(long othersEpochs) {
        return boundSince >= 0 && othersEpochs > boundSince;
    }

    /** Settings or the role may have changed. */
    void touched() {
        isStale = true;
    }

    /** PostgreSQL has reported that new transactions are read-write by default. The next refresh restores READ ONLY. */
    void readOnlyWasSwitchedOff() {
        mustRestoreReadOnly = true;
    }

    /**
     * Restores READ ONLY at once if it was switched off. Must follow each end of a transaction after which the client's statements continue without
     * {@link #refresh}: one that seems to read could otherwise write and commit without the log.
     */
    Future<Void> restoreReadOnly(PgSession session) {
        if (!mustRestoreReadOnly || !session.isIdle() || !session.hasBackend()) {
            return Future.succeededFuture();
        }
        mustRestoreReadOnly = false;
        return ask(session.backend(), RESTORE_READ_ONLY, ATTEMPTS).mapEmpty();
    }

    /** Whether {@link #refresh} is necessary before the next statement. */
    boolean needsRefresh() {
        return isStale || mustRestoreReadOnly;
    }

    /** Returns and clears the warnings about invalid settings that came from a role or a function. */
    List<SqlError> takeWarnings() {
        List<SqlError> taken = List.copyOf(warnings);
        warnings.clear();
        return taken;
    }

    /** The role that the client authenticated as; known when the session is open. */
    String sessionUser() {
        return facts == null ? "" : facts.sessionUser();
    }

    /** Whether the client's transactions are read-only unless they say otherwise. */
    boolean readsOnly() {
        Boolean chosen = readsOnly;
        return chosen == null ? startedReadOnly || roleReadsOnly : chosen;
    }

    /** The client's startup message says that its transactions are read-only by default. */
    void startedReadOnly() {
        startedReadOnly = true;
    }

    /** Notes the client's choice if the statement contains one. */
    void chooses(Tokens tokens) {
        ReadOnlyDefault choice = ReadOnlyDefault.of(tokens);
        if (choice != null) {
            readsOnly = choice.isReadOnly();
        }
    }

    /** Records what the client's session on the leader must know of a statement that ran on this node. */
    void ran(String sql, Tokens tokens) {
        unknownToLeader.executed(tokens, changed);
        changed.addAll(unknownToLeader);
        isStale |= SessionTraces.callsSetConfig(tokens, call -> !SessionTraces.isLocal(tokens, call));
        chooses(tokens);
        if (tokens.are(0, "discard", "all")) {
            boundSince = -1;
            mayHaveTemporaryTables = false;
            preparedTexts.clear();
        } else if (SessionTraces.prepares(tokens)) {
            preparedTexts.remove(sql);
            preparedTexts.add(sql);
            if (preparedTexts.size() > PREPARED_TEXTS_MAX) {
                preparedTexts.removeFirst();
            }
        }
    }

    /** The client's session on the leader has dropped all prepared statements. */
    void forgetPreparedTexts() {
        preparedTexts.clear();
    }

    /** The client's session on the leader has changed these settings, and this node's session has the same values now. */
    void copiedFromLeader(ChangedSettings there) {
        changed.addAll(there);
        isStale = true;
    }

    /** All settings that the client has changed. */
    ChangedSettings changed() {
        return changed;
    }

    /** Those that were changed since they were copied to the client's session on the leader. */
    ChangedSettings unknownToLeader() {
        return unknownToLeader;
    }

    /** The statements PREPARE and DEALLOCATE of the session, in order; at most the last {@link #PREPARED_TEXTS_MAX}. */
    List<String> preparedTexts() {
        return List.copyOf(preparedTexts);
    }

    /** The exactly-once key of the session's next write. */
    RequestId nextRequestId() {
        return new RequestId(sessionHigh, sessionLow, ++writes);
    }

    /** Applies a SET from its text. The next refresh reads the actual value from PostgreSQL. */
    void change(OmnisqlSetting setting) throws InvalidSetting {
        settings = settings.with(setting.name(), setting.value(), defaults);
        if (setting.name().equals(ClientSettings.IDEMPOTENCY_KEY)) {
            usedKey = null; // If the client sets the same key again, it is a retry.
        }
        isStale = true;
    }

    /** Clears the idempotency key, which is valid for one write only. */
    void forgetIdempotencyKey() {
        usedKey = settings.idempotencyKey();
        settings = settings.withIdempotencyKey(null);
    }

    /** The role and settings for the next write. Reads them from PostgreSQL if they may have changed. Only outside transaction blocks. */
    Future<ClientFacts> facts(BackendLink backend) {
        ClientFacts known = facts;
        return known != null && !isStale ? Future.succeededFuture(known) : refresh(backend);
    }

    /** Reads the state from PostgreSQL. Only outside transaction blocks. */
    Future<ClientFacts> refresh(BackendLink backend) {
        String restore = mustRestoreReadOnly ? RESTORE_READ_ONLY + ";" : "";
        mustRestoreReadOnly = false;
        isStale = false;
        String question = restore + keptSettings() + ";" + SessionSettings.CURRENT + ";" + ROLE_READS_ONLY;
        Future<ClientFacts> refreshed = ask(backend, question, ATTEMPTS).map(this::learn);
        lastRefresh = refreshed;
        return refreshed;
    }

    Future<?> lastRefresh() {
        return lastRefresh;
    }

    private static Future<List<List<String>>> ask(BackendLink backend, String question, int attempts) {
        Future<List<List<String>>> answer = HiddenQuery.ask(backend, question);
        return attempts == 1 ? answer : answer.recover(failure -> ask(backend, question, attempts - 1));
    }

    /** SQL that stores the omnisql settings in PostgreSQL, each with its current value or else the default, so that SHOW finds them. */
    private String keptSettings() {
        return ClientSettings.NAMES.stream()
                .map(name -> "SELECT '" + ClientSettings.PREFIX + name + "', " + kept(name))
                .collect(Collectors.joining(
                        " UNION ALL ",
                        "SELECT '', pg_catalog.set_config('omnisql.applied_index', '', false) UNION ALL ",
                        ""));
    }

    private String kept(String name) {
        String full = "'" + ClientSettings.PREFIX + name + "'";
        // Not NULLIF: it might use a client's own equality operator.
        return "pg_catalog.set_config(" + full + ", CASE WHEN pg_catalog.current_setting(" + full
                + ", true) OPERATOR(pg_catalog.<>) '' THEN pg_catalog.current_setting(" + full + ", true) ELSE '"
                + defaults.text(name) + "' END, false)";
    }

    private ClientFacts learn(List<List<String>> rows) {
        var values = new TreeMap<String, String>();
        for (List<String> row : rows) {
            values.put(row.get(0), row.get(1));
        }
        ClientSettings learned = defaults;
        for (String name : ClientSettings.NAMES) {
            String value = values.remove(ClientSettings.PREFIX + name);
            learned = learned(learned, name, value);
        }
        settings = learned;
        if (usedKey != null && usedKey.equals(learned.idempotencyKey())) {
            forgetIdempotencyKey();
        }
        values.remove("");
        roleReadsOnly = ReadOnlyDefault.isOn(values.getOrDefault(ReadOnlyDefault.NAME, "off"));
        values.remove(ReadOnlyDefault.NAME);
        String sessionUser = values.remove("session_user");
        String role = values.remove("role");
        if (sessionUser == null || role == null) {
            throw new IllegalStateException("PostgreSQL did not return the roles of the session");
        }
        var known = new ClientFacts(sessionUser, role, values);
        facts = known;
        return known;
    }

    private ClientSettings learned(ClientSettings before, String name, @Nullable String value) {
        try {
            return value == null ? before : before.with(name, value, defaults);
        } catch (InvalidSetting invalid) {
            warnings.add(SqlError.withHint(
                    SqlState.WARNING,
                    invalid.error().message() + "; the default is used",
                    String.valueOf(invalid.error().hint())));
            return before;
        }
    }

    /** SQL that clears the idempotency key in PostgreSQL. */
    static String forgetIdempotencyKeySql() {
        return "SELECT pg_catalog.set_config('" + ClientSettings.PREFIX + ClientSettings.IDEMPOTENCY_KEY
                + "', '', false)";
    }
}
