package io.omnisql.node.session.pool;

import io.omnisql.node.replication.Replication;
import io.omnisql.node.session.pool.ConnectionLimits.Limits;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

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
                   pg_catalog.concat(r.xmin, '/', d.xmin)
              FROM pg_catalog.pg_authid r, pg_catalog.pg_database d
             WHERE rolname = ?::pg_catalog.name AND datname = ?::pg_catalog.name""";

    /**
     * The facts of one role in one database.
     *
     * @param isAdministrator whether it is a superuser, or has pg_use_reserved_connections
     * @param mayShare false if PostgreSQL must see each client, for a CONNECTION LIMIT or a login trigger
     * @param defaults a digest of what ALTER ROLE and ALTER DATABASE have set
     * @param catalogVersion the {@link Replication#catalogVersion} before they were read
     */
    record Facts(boolean isAdministrator, boolean mayShare, long defaults, long catalogVersion, Limits limits) {
        static final Facts UNKNOWN = new Facts(false, false, 0, Replication.CATALOG_CHANGING, Limits.NONE);
    }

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
            return replication
                    .queries()
                    .list(QUERY, row -> factsIn(row, key.catalogVersion), key.role, key.database)
                    .stream()
                    .findFirst()
                    .orElse(Facts.UNKNOWN);
        } catch (IOException e) {
            LOG.debugf("A session keeps its backend, because its role cannot be looked up: cause=%s", e.getMessage());
            return Facts.UNKNOWN;
        }
    }

    private static Facts factsIn(ResultSet row, long catalogVersion) throws SQLException {
        var limits = new Limits(
                row.getString(4), row.getString(5), row.getInt(6), row.getString(7), row.getInt(8), row.getString(9));
        return new Facts(row.getBoolean(1), row.getBoolean(2), row.getLong(3), catalogVersion, limits);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
