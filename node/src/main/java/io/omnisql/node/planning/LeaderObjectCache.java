package io.omnisql.node.planning;

import io.omnisql.node.gateway.LeaderObjects;
import io.omnisql.node.gateway.LeaderObjects.Need;
import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Reads the {@link LeaderObjects} from this node's PostgreSQL, and again after the catalog has changed. Thread-safe. */
final class LeaderObjectCache {
    private static final Logger LOG = Logger.getLogger(LeaderObjectCache.class);
    private static final int NAMES_MAX = 50_000;
    private static final long NO_VERSION = -1;
    private static final String QUERY_CANCELED = "57014";

    private static final String UNLOGGED_TABLES =
            "SELECT DISTINCT relname FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' AND relnamespace <> 'omnisql'::regnamespace LIMIT "
                    + NAMES_MAX;

    private static final String FUNCTIONS_DIGEST =
            "SELECT concat(sum(hashtext(concat(oid, ' ', xmin)))) FROM pg_proc WHERE oid >= 16384";

    /**
     * The {@link Need} of each function, from the words in its source and in the sources of the functions that it calls. The body of BEGIN
     * ATOMIC is a parse tree: printing it would wait for locks.
     */
    private static final String FUNCTIONS = """
            WITH RECURSIVE sources AS MATERIALIZED (
              SELECT p.proname AS name, lower(concat(p.prosrc, CASE WHEN p.prosqlbody::text ~ ':commandType [2-5]' THEN ' insert ' END, (
                       SELECT string_agg(f.proname || '(', ' ') FROM regexp_matches(p.prosqlbody::text, ':funcid (\\d+)', 'g') AS m (id)
                         JOIN pg_proc f ON f.oid = m.id[1]::oid))) AS text
                FROM pg_proc p JOIN pg_language l ON l.oid = p.prolang
               WHERE p.oid >= 16384 AND l.lanpltrusted AND p.pronamespace <> 'omnisql'::regnamespace AND p.prorettype <> 'trigger'::regtype
            ), calls AS MATERIALIZED (
              SELECT DISTINCT s.name AS caller, rtrim(m.call[1], E'"( \\t\\n') AS callee
                FROM sources s, regexp_matches(s.text, '\\m\\w+"?\\s*\\(', 'g') AS m (call)
            ), traits (name, trait) AS (
              SELECT s.name, t.trait FROM sources s JOIN (VALUES
                ('writes', '\\m(insert|update|delete|merge|truncate|create|alter|drop|refresh|nextval|setval|execute)\\M'),
                ('catches', '\\mexception(\\s|--[^\\n]*\\n|/\\*[^/]*/)+when\\M'),
                ('signals', '\\m(notify|pg_notify|currval|lastval|lock\\s+table|pg_(try_)?advisory_xact\\w+)\\M'),
                ('remains', '\\mpg_(try_)?advisory_(un)?lock|\\mtemp(orary)?\\s+table\\M(?![^;]*on\\s+commit\\s+drop)')
              ) AS t (trait, pattern) ON s.text ~ t.pattern
              UNION SELECT c.caller, t.trait FROM traits t JOIN calls c ON c.callee = lower(t.name)
            )
            SELECT name, CASE WHEN bool_or(trait = 'remains') THEN 'SESSION'
                              WHEN bool_or(trait = 'signals') OR bool_or(trait = 'writes') AND bool_or(trait = 'catches') THEN 'WRITE'
                              ELSE 'NOTHING' END AS need
              FROM (TABLE traits UNION ALL SELECT proname, '' FROM pg_proc) AS every_function
             GROUP BY name ORDER BY need DESC LIMIT
            """ + NAMES_MAX;

    private final TableCatalog catalog;
    private final LongSupplier catalogVersion;
    private final Executor threads;
    private CompletableFuture<LeaderObjects> newest = CompletableFuture.completedFuture(LeaderObjects.UNKNOWN);
    private volatile long version = NO_VERSION;
    private volatile String functionsDigest = "";

    LeaderObjectCache(TableCatalog catalog, LongSupplier catalogVersion, Executor threads) {
        this.catalog = catalog;
        this.catalogVersion = catalogVersion;
        this.threads = threads;
    }

    /** The objects of the current catalog. If PostgreSQL does not answer within some seconds, those that were read last. Does not block. */
    synchronized CompletionStage<LeaderObjects> get() {
        long current = catalogVersion.getAsLong();
        if (current != version) {
            version = current;
            newest = newest.thenApplyAsync(this::readOrKeep, threads);
        }
        return newest;
    }

    private LeaderObjects readOrKeep(LeaderObjects before) {
        try {
            return catalog.ask(session -> read(session, before));
        } catch (IOException e) {
            if (e instanceof PostgresError error && error.sqlState().equals(QUERY_CANCELED)) {
                LOG.warnf(
                        "The list of functions could not be read in time, so queries that need the leader may run on this node: cause=%s",
                        e.getMessage());
            } else {
                LOG.debugf(
                        "The list of functions could not be read, the next query tries again: cause=%s",
                        e.getMessage());
                version = NO_VERSION;
            }
        }
        return before;
    }

    private LeaderObjects read(PostgresSession session, LeaderObjects before) throws IOException {
        var tables = session.rows(UNLOGGED_TABLES).stream()
                .map(row -> String.valueOf(row[0]))
                .collect(Collectors.toUnmodifiableSet());
        String digest = session.single(FUNCTIONS_DIGEST);
        Map<String, Need> functions = digest.equals(functionsDigest)
                ? before.functions()
                : session.rows(FUNCTIONS).stream()
                        .collect(Collectors.toUnmodifiableMap(
                                row -> String.valueOf(row[0]), row -> Need.valueOf(String.valueOf(row[1]))));
        functionsDigest = digest;
        return new LeaderObjects(functions, tables);
    }
}
