package io.omnisql.postgres.jdbc;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.cache.ConnectionCache;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.security.NamePrincipal;
import io.omnisql.postgres.client.SessionDefaults;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.postgresql.Driver;
import org.postgresql.PGConnection;

/**
 * A pool of sessions in one database. An administrator may end idle sessions, so a statement whose session was lost runs again in a new
 * one. It must therefore be repeatable, and leave neither a transaction nor a setting behind. Thread-safe.
 */
public final class QueryPool implements Queries, AutoCloseable {
    /** More than the threads that use the pool, so that no periodic task delays a login. Sessions are opened on demand. */
    private static final int SESSIONS_MAX = 12;

    private static final Duration STATEMENT_MAX = Duration.ofSeconds(10);
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    /** A backend that is still logging in has no row in pg_stat_activity. */
    private static final String BLOCKS_LOGINS = """
            SELECT EXISTS (
                SELECT FROM pg_locks l, pg_database d WHERE d.datname = ?
                   AND (l.classid = 'pg_database'::regclass AND l.objid = d.oid AND l.locktype = 'object' AND l.mode = 'AccessExclusiveLock'
                        OR l.database IN (0, d.oid) AND NOT l.granted AND l.pid NOT IN (SELECT pid FROM pg_stat_activity)))""";

    private final Path socket;
    private final String role;
    private final String ownDatabase;
    private final Map<String, String> settings;
    private final AgroalDataSource pool;

    /** Opens no session yet. Its sessions have these settings, and none of the role or the database. */
    public QueryPool(Path socket, String role, String database, Map<String, String> settings) throws IOException {
        this.socket = socket;
        this.role = role;
        this.ownDatabase = database;
        this.settings = Map.copyOf(settings);
        var configuration = new AgroalDataSourceConfigurationSupplier();
        var factory = configuration
                .connectionPoolConfiguration()
                .maxSize(SESSIONS_MAX)
                .acquisitionTimeout(STATEMENT_MAX)
                .reapTimeout(IDLE_MAX)
                .connectionCache(ConnectionCache.none())
                .exceptionSorter(QueryPool::endsSession)
                .connectionFactoryConfiguration()
                .connectionProviderClass(Driver.class)
                .initialSql(SessionDefaults.IGNORE)
                .principal(new NamePrincipal(role))
                .jdbcUrl(url(database));
        driverProperties(STATEMENT_MAX).forEach(factory::jdbcProperty);
        try {
            this.pool = AgroalDataSource.from(configuration);
        } catch (SQLException e) {
            throw JdbcSession.translate(e);
        }
    }

    private static String url(String database) {
        return "jdbc:postgresql:" + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    /** PostgreSQL gives a statement up before the driver does, so that no backend stays behind. */
    private Map<String, String> driverProperties(Duration timeout) {
        var all = new HashMap<>(settings);
        all.put("statement_timeout", Long.toString(timeout.toMillis()));
        String options = all.entrySet().stream()
                .map(setting ->
                        "-c " + setting.getKey() + "=" + setting.getValue().replace(" ", "\\ "))
                .collect(Collectors.joining(" "));
        return Map.of(
                "socketFactory",
                UnixSocketFactory.class.getName(),
                "socketFactoryArg",
                socket.toString(),
                "socketTimeout",
                Long.toString(timeout.toSeconds() + 1),
                "sslmode",
                "disable",
                "gssEncMode",
                "disable",
                "assumeMinServerVersion",
                "17",
                "ApplicationName",
                "omnisql",
                "options",
                options);
    }

    /** A connection exception, or an operator's intervention other than the cancellation of a statement. */
    private static boolean endsSession(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("08") || state.startsWith("57P");
    }

    @Override
    public <T> List<T> list(String sql, RowReader<T> reader, Object... parameters) throws IOException {
        for (int lost = 0; ; lost++) {
            try (Connection connection = acquire()) {
                return JdbcSession.run(connection, sql, reader, parameters);
            } catch (SQLException e) {
                requireRepeatable(e, lost);
            }
        }
    }

    private static void requireRepeatable(SQLException failure, int lost) throws IOException {
        if (lost == SESSIONS_MAX || !endsSession(failure) || failure.getCause() instanceof SocketTimeoutException) {
            throw JdbcSession.translate(failure);
        }
    }

    /** Must precede a login to a client's database that does not use {@link #open}, and be closed after its session. */
    public Visit visit(String database) throws IOException {
        if (database.equals(ownDatabase)) {
            return Visit.unguarded(this);
        }
        for (int lost = 0; ; lost++) {
            try {
                return Visit.begin(this, acquire(), database);
            } catch (SQLException e) {
                requireRepeatable(e, lost);
            }
        }
    }

    private Connection acquire() throws IOException {
        try {
            return pool.getConnection();
        } catch (SQLException e) {
            throw JdbcSession.translate(e);
        }
    }

    /** The names of the databases that accept sessions. */
    public List<String> databases() throws IOException {
        return list(
                "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2", row -> row.getString(1));
    }

    /**
     * Opens a session outside the pool, as a {@link Visit}: it ends when a client drops, renames or copies the database. Fails at once
     * while a lock blocks logins there: no timeout ends such a wait, so each attempt would leave a backend behind.
     *
     * @param timeout for the login and for each statement
     */
    public JdbcSession open(String database, Duration timeout) throws IOException {
        if (single(BLOCKS_LOGINS, row -> row.getBoolean(1), database)) {
            throw new IOException("A lock blocks logins to the database " + database);
        }
        var properties = new Properties();
        properties.putAll(driverProperties(timeout));
        properties.setProperty("user", role);
        Visit visit = visit(database);
        Connection connection;
        try {
            connection = Objects.requireNonNull(new Driver().connect(url(database), properties));
        } catch (SQLException e) {
            visit.close();
            throw JdbcSession.translate(e);
        }
        var session = new JdbcSession(connection, visit);
        try {
            visit.entered(((PGConnection) connection).getBackendPID());
            session.execute(SessionDefaults.IGNORE);
            return session;
        } catch (IOException e) {
            session.close();
            throw e;
        }
    }

    /** Discards all sessions, because their server has stopped. */
    public void empty() {
        pool.flush(AgroalDataSource.FlushMode.GRACEFUL);
    }

    @Override
    public void close() {
        pool.close();
    }
}
