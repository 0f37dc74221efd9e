package io.omnisql.router.engine;

import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.catalog.Groups;
import io.omnisql.router.catalog.HistoryEntry;
import io.omnisql.router.catalog.Json;
import io.omnisql.router.catalog.Layout;
import io.omnisql.router.catalog.Modes;
import io.omnisql.router.catalog.Scripts;
import io.omnisql.router.catalog.Site;
import io.omnisql.router.code.SchemaCode;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Row;
import io.omnisql.router.wire.Sql;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The router's PostgreSQL, which is recreated at each start. Its database {@code omnisql} keeps the settings and transaction blocks of
 * clients. Another follows the history of the schema, and a copy of that for each layout has the foreign tables. Thread-safe.
 */
public final class Engine {
    /** The port in the name of the socket at which the foreign servers reach the router. */
    public static final int GATEWAY_PORT = 5435;

    /** The number of {@link #spareSessions}. */
    public static final int SPARE_SESSIONS = 50;

    /** PostgreSQL's settings that differ from a node's. */
    public static final Map<String, String> PARAMETERS = Map.ofEntries(
            Map.entry("omnisql.shard_key", ""),
            Map.entry("omnisql.shard_table", ""),
            Map.entry("omnisql.shard_snapshot", "auto"),
            Map.entry("fsync", "off"),
            Map.entry("full_page_writes", "off"),
            Map.entry("synchronous_standby_names", ""),
            Map.entry("restart_after_crash", "on"),
            Map.entry("shared_buffers", "32MB"),
            Map.entry("max_wal_size", "128MB"),
            Map.entry("max_prepared_transactions", "0"),
            Map.entry("max_logical_replication_workers", "0"),
            Map.entry("temp_file_limit", "8GB"),
            Map.entry("enable_partitionwise_join", "on"),
            Map.entry("enable_partitionwise_aggregate", "on"));

    /** The database that follows the history. Its copies have the same object ids. */
    public static final String SCHEMA_DATABASE = "omnisql_schema";

    private static final Logger LOG = Logger.getLogger(Engine.class);
    private static final Duration START_MAX = Duration.ofMinutes(2);

    private static final String COPY_PREFIX = "omnisql_query_";

    private static final String DUMP_PREFIX = COPY_PREFIX + "dump_";
    private static final int DUMPS_MAX = 4;

    /** Whether a transaction has changed something that all databases share, apart from the owners of its objects. */
    private static final String CHANGED_SHARED = """
        SELECT FROM pg_catalog.pg_class WHERE relisshared AND relkind = 'r' AND relname <> 'pg_shdepend'
          AND pg_catalog.pg_stat_get_xact_tuples_inserted(oid) + pg_catalog.pg_stat_get_xact_tuples_updated(oid)
              + pg_catalog.pg_stat_get_xact_tuples_deleted(oid) > 0""";

    /** The database for statements across groups, and its layout. */
    public record Copy(String database, Layout layout) {
        long version() {
            return layout.version();
        }
    }

    /** A copy with definitions that are not committed. Only one transaction at a time has any. */
    private record Draft(HistoryEntry entry, Copy copy) {}

    private final PostgresServer server;
    private final Catalog catalog;
    private volatile long replayed;

    /** The version of the last entry whose replay has failed. */
    private volatile long failed;

    private volatile String knownRoles = "";
    private volatile @Nullable Copy copy;
    private @Nullable Draft draft;
    private final Map<Backend, String> keptCopies = new ConcurrentHashMap<>();
    private final Semaphore spareSessions = new Semaphore(SPARE_SESSIONS);
    private long copies;
    private volatile SchemaCode code = SchemaCode.NONE;
    private boolean isCodeOutdated;

    /** Starts PostgreSQL. The calling thread must live as long as it shall run. */
    public Engine(PostgresServer server, Catalog catalog) throws IOException {
        this.server = server;
        this.catalog = catalog;
        server.kill();
        server.files().deleteAll();
        server.initialise();
        server.startPrimary();
        server.awaitSessions(START_MAX);
        try (Backend system = openSystem(Names.MAINTENANCE_DATABASE)) {
            system.execute("CREATE DATABASE " + SCHEMA_DATABASE);
            system.execute("CREATE DATABASE " + Names.DATABASE);
            // The groups have checked the right to create. It cannot be replayed, because it names their database.
            system.execute("GRANT CREATE ON DATABASE " + SCHEMA_DATABASE + " TO PUBLIC");
        }
        try (Backend schema = openSystem(SCHEMA_DATABASE);
                Backend settings = openSystem(Names.DATABASE)) {
            schema.execute(Scripts.ofSchemaCopy());
            settings.execute(Scripts.ofControl());
        }
    }

    /** Opens a session. The startup parameters name role and database. */
    public Backend open(Map<String, String> startup) throws IOException {
        return Backend.open(() -> Channel.overUnix(SocketChannel.open(server.socketAddress())), startup, null);
    }

    /** Opens a session of the superuser. */
    public Backend openSystem(String database) throws IOException {
        return open(Names.SUPERUSER, database, Modes.system());
    }

    private Backend open(String role, String database, Map<String, String> settings) throws IOException {
        var startup = new HashMap<>(settings);
        startup.putAll(Map.of("user", role, "database", database, "statement_timeout", "60s", "lock_timeout", "10s"));
        return open(startup);
    }

    /** Opens the socket of the foreign servers. */
    public ServerSocketChannel listen() throws IOException {
        return server.listen(GATEWAY_PORT);
    }

    /** Follows the history up to this version, and adds those of these roles that the admin API has made. */
    public void follow(long version, String roles) throws IOException {
        if (replayed < version || !knownRoles.equals(roles)) {
            synchronized (this) {
                try {
                    follow(version);
                } finally {
                    copyRoles(roles, false);
                    knownRoles = roles;
                }
            }
        }
    }

    /** Follows the history up to this version, so that control sessions know its roles. */
    public synchronized void follow(long version) throws IOException {
        try {
            replayUpTo(version);
        } finally {
            readCode();
        }
    }

    /** Follows the history up to the version of a layout. It does not wait for other threads if that has its copy. */
    public void follow(Layout layout) throws IOException {
        Copy known = copy;
        if (known == null || known.version() < layout.version()) {
            follow(layout.version());
        }
    }

    /** The stored code of the schema, as far as this router has followed the history. It stays the same object until that changes. */
    public SchemaCode code() {
        return code;
    }

    private void readCode() throws IOException {
        if (isCodeOutdated) {
            try (Backend system = openSystem(SCHEMA_DATABASE)) {
                code = SchemaCode.read(system);
            }
            isCodeOutdated = false;
        }
    }

    private void replayUpTo(long version) throws IOException {
        while (replayed < version) {
            SortedMap<Long, HistoryEntry> page = catalog.ask(system -> {
                if (Layout.read(system).version() < version) {
                    throw new SqlFailure(SqlState.CANNOT_CONNECT_NOW, "no group has version " + version + " yet");
                }
                return HistoryEntry.read(system, replayed, version);
            });
            for (Map.Entry<Long, HistoryEntry> entry : page.entrySet()) {
                commit(entry.getKey(), entry.getValue());
                isCodeOutdated = true;
                replayed = entry.getKey();
            }
            if (page.isEmpty()) {
                replayed = version;
            }
        }
    }

    private void commit(long version, HistoryEntry entry) throws IOException {
        try {
            var _ = replay(entry, session -> session.execute("COMMIT"));
        } catch (SqlFailure e) {
            if (failed != version) {
                LOG.warnf(
                        "The router cannot replay an entry of the history: version=%d cause=%s",
                        version, e.getMessage());
            }
            failed = version;
            throw e;
        }
    }

    /** Whether the router's PostgreSQL has refused the next entry of the history. A group that is down does not count. */
    public boolean isHistoryBroken() {
        return failed > replayed;
    }

    /** Reads the schema with this entry. Throws {@link SqlFailure} if routers could not replay it after that version. */
    public synchronized <T> T rehearse(HistoryEntry entry, long after, Groups.Work<T> read) throws IOException {
        follow(after);
        return replay(entry, session -> {
            T changed = read.run(session);
            session.execute("ROLLBACK");
            return changed;
        });
    }

    private <T> T replay(HistoryEntry entry, Groups.Work<T> end) throws IOException {
        try {
            return replayIn(SCHEMA_DATABASE, entry, end);
        } catch (SqlFailure e) {
            if (!e.error().sqlState().equals("2BP01")) {
                throw e;
            }
            copy = null; // A role cannot be dropped while a copy has its objects.
            draft = null;
            dropCopies("true");
            return replayIn(SCHEMA_DATABASE, entry, end);
        }
    }

    private <T> T replayIn(String database, HistoryEntry entry, Groups.Work<T> end) throws IOException {
        copyRoles(entry.roles(), true);
        try (Backend session = open(entry.login(), database, Modes.OWN)) {
            session.execute("BEGIN");
            entry.replay(session);
            return end.run(session);
        }
    }

    private void copyRoles(String roles, boolean isExact) throws IOException {
        knownRoles = "";
        try (Backend system = openSystem(SCHEMA_DATABASE)) {
            system.query("SELECT omnisql.copy_roles($1, $2), omnisql.admit_all()", roles, Boolean.toString(isExact));
        }
    }

    /** The database for statements across groups. It is built when the first one needs it. */
    public Copy copyFor(Layout layout) throws IOException {
        Copy known = copy;
        return known != null && known.version() >= layout.version() ? known : build();
    }

    private synchronized Copy build() throws IOException {
        Layout layout = catalog.atLeast(replayed);
        Copy known = copy;
        if (known != null && known.version() >= layout.version()) {
            return known;
        }
        follow(layout.version());
        if (replayed > layout.version()) {
            throw new SqlFailure(SqlState.CANNOT_CONNECT_NOW, "no group that answers has the current map");
        }
        var built = new Copy(COPY_PREFIX + ++copies, layout);
        dropUnusedCopies();
        copySchemaTo(built.database);
        connect(built.database, layout);
        LOG.debugf("Foreign tables built: version=%d", built.version());
        copy = built;
        return built;
    }

    /** Like {@link #copyFor}, for a transaction that has run this entry after the version of its layout. Throws 0A000 if that changes roles. */
    public synchronized Copy copyWith(HistoryEntry entry, Layout layout) throws IOException {
        if (draft != null && draft.entry.equals(entry) && draft.copy.layout.equals(layout)) {
            return draft.copy;
        }
        follow(layout.version());
        draft = null;
        dropUnusedCopies();
        var built = new Copy(COPY_PREFIX + ++copies, layout);
        copySchemaTo(built.database);
        try (Backend system = openSystem(Names.MAINTENANCE_DATABASE)) {
            system.execute("GRANT CREATE ON DATABASE " + built.database + " TO PUBLIC");
        }
        var _ = replayIn(built.database, entry, session -> {
            if (!session.execute(CHANGED_SHARED).isEmpty()) {
                throw Sql.unsupported(
                        "a statement across groups cannot follow a change of roles or the database in one transaction",
                        "Commit the change first.");
            }
            return session.execute("COMMIT");
        });
        connect(built.database, layout);
        draft = new Draft(entry, built);
        return built;
    }

    /** A client needs a permit for each session beyond its own share. */
    public Semaphore spareSessions() {
        return spareSessions;
    }

    /** Keeps the copy of an idle session until {@link #releaseCopy}, unless a role with objects in it is dropped. */
    public void keepCopy(Backend session, Site site) {
        if (site instanceof Site.Router(String database)) {
            keptCopies.put(session, database);
        }
    }

    /** Ends {@link #keepCopy}. */
    public void releaseCopy(Backend session) {
        keptCopies.remove(session);
    }

    /** The latest ones stay, because a session may be about to use them. */
    private void dropUnusedCopies() throws IOException {
        List<String> kept = new ArrayList<>(keptCopies.values());
        Optional.ofNullable(copy).ifPresent(latest -> kept.add(latest.database));
        Optional.ofNullable(draft).ifPresent(latest -> kept.add(latest.copy.database));
        dropCopies(
                "datname <> ALL (%s) AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE datid = d.oid AND state <> 'idle')"
                        .formatted(Sql.literal(Sql.array(kept))));
    }

    /**
     * Opens a read-only transaction in a new database that has only the clients' objects. A later call or layout drops that database.
     *
     * @return empty if the router is past this version of the schema
     */
    public synchronized Optional<Backend> openPlainSchema(long version, String role) throws IOException {
        follow(version);
        if (replayed > version) {
            return Optional.empty();
        }
        String isDump = "starts_with(datname, " + Sql.literal(DUMP_PREFIX) + ")";
        dropCopies(isDump + " AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE datid = d.oid)");
        String database = DUMP_PREFIX + ++copies;
        try (Backend system = openSystem(Names.MAINTENANCE_DATABASE)) {
            if (system.execute("SELECT FROM pg_database WHERE " + isDump).size() >= DUMPS_MAX) {
                throw new SqlFailure(
                        SqlState.TOO_MANY_CONNECTIONS, "a router serves at most " + DUMPS_MAX + " dumps at a time");
            }
        }
        copySchemaTo(database);
        try (Backend system = openSystem(database)) {
            system.execute("DROP SCHEMA omnisql CASCADE");
        }
        Backend session = open(Map.of("user", role, "database", database));
        try {
            session.execute("SET transaction_timeout = 0; BEGIN READ ONLY; SELECT");
            return Optional.of(session);
        } catch (SqlFailure e) {
            session.close();
            throw e;
        }
    }

    private void copySchemaTo(String database) throws IOException {
        try (Backend system = openSystem(Names.MAINTENANCE_DATABASE)) {
            Row owner = system.row("SELECT datdba::regrole FROM pg_database WHERE datname = $1", SCHEMA_DATABASE);
            system.execute(
                    "CREATE DATABASE %s TEMPLATE %s OWNER %s".formatted(database, SCHEMA_DATABASE, owner.text(0)));
        }
    }

    private void connect(String database, Layout layout) throws IOException {
        try (Backend system = openSystem(database)) {
            system.query(
                    "SELECT omnisql.connect($1, $2, $3), omnisql.admit_all()",
                    Json.write(layout),
                    String.valueOf(server.socketAddress().getPath().getParent()),
                    Integer.toString(GATEWAY_PORT));
            for (Row owner : system.execute("SELECT DISTINCT owner FROM omnisql.dependent")) {
                try (Backend session = open(owner.text(0), database, Modes.OWN)) {
                    session.execute("SELECT omnisql.rebind()");
                }
            }
            system.execute("SELECT omnisql.seal(ARRAY(SELECT id FROM omnisql.server_function))");
        }
    }

    private void dropCopies(String condition) throws IOException {
        try (Backend system = openSystem(Names.MAINTENANCE_DATABASE)) {
            for (Row old : system.query(
                    "SELECT datname FROM pg_database d WHERE starts_with(datname, $1) AND " + condition, COPY_PREFIX)) {
                system.execute("DROP DATABASE " + Names.quoted(old.text(0)) + " WITH (FORCE)");
            }
        }
    }
}
