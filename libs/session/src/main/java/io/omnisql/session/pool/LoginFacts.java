package io.omnisql.session.pool;

import io.omnisql.postgres.scram.ScramVerifier;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.pool.ConnectionLimits.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Reads what this node's PostgreSQL does at a login, once for each role, database and version of the catalog. Thread-safe. */
final class LoginFacts implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(LoginFacts.class);
    private static final int CACHED_MAX = 1_000;

    /** One for each backend of the largest max_connections. */
    static final int QUEUED_MAX = 10_000;

    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    private static final String QUERY = """
            SELECT pg_catalog.pg_has_role(r.oid, 'pg_use_reserved_connections', 'USAGE'),
                   rolconnlimit = -1 AND datconnlimit = -1 AND NOT dathasloginevt,
                   (SELECT coalesce(pg_catalog.hashtextextended(pg_catalog.string_agg(s::text, '' ORDER BY setdatabase, setrole), 0), 0)
                      FROM pg_catalog.pg_db_role_setting s WHERE setdatabase IN (0, d.oid) AND setrole IN (0, r.oid)),
                   rolname, r.oid, CASE WHEN rolsuper THEN -1 ELSE rolconnlimit END, datname, CASE WHEN rolsuper THEN -1 ELSE datconnlimit END,
                   pg_catalog.concat(r.xmin, '/', d.xmin),
                rolpassword, coalesce(pg_catalog.date_part('epoch', rolvaliduntil), 'infinity'), d.oid
              FROM pg_catalog.pg_authid r, pg_catalog.pg_database d
             WHERE rolname = ?::pg_catalog.name AND datname = ?::pg_catalog.name""";

    /**
     * Those that take precedence come last. Any database may have written them, so they are read as bytes. The node's own session may have
     * other values than the server.
     */
    private static final String DEFAULTS = """
            SELECT pg_catalog.replace(item, '\\', '\\\\')::pg_catalog.bytea, own.context,
                CASE WHEN own.source IN ('default', 'configuration file', 'command line', 'environment variable') AND own.vartype <> 'real'
                    THEN own.reset_val
                    ELSE coalesce((SELECT line.setting FROM pg_catalog.pg_file_settings line
                        WHERE pg_catalog.lower(line.name) = pg_catalog.lower(own.name) AND error IS NULL ORDER BY seqno DESC LIMIT 1), own.boot_val) END
            FROM pg_catalog.pg_db_role_setting CROSS JOIN pg_catalog.unnest(setconfig) AS item
                LEFT JOIN pg_catalog.pg_settings own ON own.name = pg_catalog.split_part(item, '=', 1)
            WHERE setrole IN (0, ?::pg_catalog.oid) AND setdatabase IN (0, ?::pg_catalog.oid)
            ORDER BY setrole <> 0, setdatabase <> 0""";

    /**
     * The facts of one role in one database.
     *
     * @param isAdministrator whether it is a superuser, or has pg_use_reserved_connections
     * @param mayShare false if PostgreSQL must see each client, for a CONNECTION LIMIT or a login trigger
     * @param defaults a digest of what ALTER ROLE and ALTER DATABASE have set
     * @param catalogVersion the {@link Replication#catalogVersion} before they were read
     * @param role null if they are unknown
     * @param expirySeconds the role's VALID UNTIL, since 1970
     */
    record Facts(
            boolean isAdministrator,
            boolean mayShare,
            long defaults,
            long catalogVersion,
            Limits limits,
            @Nullable RoleFacts role,
            double expirySeconds) {
        static final Facts UNKNOWN = new Facts(false, false, 0, Replication.CATALOG_CHANGING, Limits.NONE, null, 0);

        /** The role at this time, at which its password may have expired. */
        @Nullable
        RoleFacts roleAt(Instant now) {
            boolean hasExpired = now.toEpochMilli() / 1e3 > expirySeconds;
            return role != null && hasExpired ? new RoleFacts(RoleFacts.NO_PASSWORD, role.defaults()) : role;
        }

        private Facts with(RoleFacts known) {
            return new Facts(isAdministrator, mayShare, defaults, catalogVersion, limits, known, expirySeconds);
        }
    }

    /** The answer to {@link #QUERY}. */
    private record Found(Facts facts, long password, String databaseId) {}

    private record Key(Object server, long catalogVersion, String role, String database) {}

    private final Replication replication;
    private final Map<Key, CompletableFuture<Facts>> cache = new ConcurrentHashMap<>();
    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUED_MAX),
            Thread.ofPlatform().name("login-facts").daemon().factory());

    LoginFacts(Replication replication) {
        this.replication = replication;
    }

    /**
     * Never fails, but returns {@link Facts#UNKNOWN}.
     *
     * @param server stands for the current run of PostgreSQL
     */
    CompletableFuture<Facts> of(Object server, String role, String database) {
        var key = new Key(server, replication.catalogVersion(), role, database);
        if (key.catalogVersion == Replication.CATALOG_CHANGING) {
            return read(key);
        }
        if (cache.size() >= CACHED_MAX) {
            cache.clear();
        }
        CompletableFuture<Facts> facts = cache.computeIfAbsent(key, this::read);
        return facts.whenComplete((found, _) -> {
            if (found.equals(Facts.UNKNOWN)) {
                cache.remove(key, facts);
            }
        });
    }

    private CompletableFuture<Facts> read(Key key) {
        var facts = new CompletableFuture<Facts>()
                .completeOnTimeout(Facts.UNKNOWN, ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
        try {
            thread.execute(() -> facts.complete(facts.isDone() ? Facts.UNKNOWN : query(key)));
        } catch (RejectedExecutionException fullOrClosed) {
            facts.complete(Facts.UNKNOWN);
        }
        return facts;
    }

    private Facts query(Key key) {
        try {
            List<Found> found =
                    replication.queries().list(QUERY, row -> foundIn(row, key.catalogVersion), key.role, key.database);
            return found.isEmpty() ? Facts.UNKNOWN : withDefaults(found.getFirst());
        } catch (IOException e) {
            LOG.debugf("A session keeps its backend, because its role cannot be looked up: cause=%s", e.getMessage());
            return Facts.UNKNOWN;
        }
    }

    private Facts withDefaults(Found found) throws IOException {
        Facts facts = found.facts;
        List<RoleFacts.Row> rows = facts.defaults == 0
                ? List.of()
                : replication.queries().list(DEFAULTS, LoginFacts::defaultIn, facts.limits.roleId(), found.databaseId);
        return facts.with(new RoleFacts(found.password, RoleFacts.defaultsIn(rows)));
    }

    private static RoleFacts.Row defaultIn(ResultSet row) throws SQLException {
        return new RoleFacts.Row(
                new String(row.getBytes(1), StandardCharsets.ISO_8859_1), row.getString(2), row.getString(3));
    }

    private static Found foundIn(ResultSet row, long catalogVersion) throws SQLException {
        var limits = new Limits(
                row.getString(4), row.getString(5), row.getInt(6), row.getString(7), row.getInt(8), row.getString(9));
        var facts = new Facts(
                row.getBoolean(1), row.getBoolean(2), row.getLong(3), catalogVersion, limits, null, row.getDouble(11));
        long password = Optional.ofNullable(row.getString(10))
                .flatMap(ScramVerifier::parse)
                .map(RoleFacts::digestOf)
                .orElse(RoleFacts.NO_PASSWORD);
        return new Found(facts, password, row.getString(12));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
