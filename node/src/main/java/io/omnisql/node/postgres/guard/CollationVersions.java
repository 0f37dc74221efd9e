package io.omnisql.node.postgres.guard;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Compares the version that PostgreSQL has stored for each collation in use with that of this machine's library. If they differ, indexes
 * may be sorted in another order than queries expect. PostgreSQL itself only warns its clients. One thread runs it; any may ask.
 */
public final class CollationVersions {
    private static final Logger LOG = Logger.getLogger(CollationVersions.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    /** A scan reads all columns of all databases, and temporary tables change the catalogs all the time. */
    private static final Duration PAUSE = Duration.ofMinutes(1);

    private static final Duration PAUSE_WITH_MISMATCH = Duration.ofSeconds(3);
    private static final long INCOMPLETE = -1;

    /** PostgreSQL records no dependency on its predefined collations, so their columns and keys are searched too. */
    private static final String IN_USE = """
            SELECT name, format('%s %s', provider, locale), stored, coalesce(actual, 'none') FROM (
                SELECT NULL, datlocprovider, coalesce(datlocale, datcollate), datcollversion, pg_database_collation_actual_version(oid)
                  FROM pg_database WHERE datname = current_database()
                UNION ALL
                SELECT oid::regcollation::text, collprovider, coalesce(colllocale, collcollate), collversion, pg_collation_actual_version(oid)
                  FROM pg_collation WHERE collversion IS NOT NULL AND oid IN (
                    SELECT attcollation FROM pg_attribute WHERE NOT attisdropped
                    UNION SELECT unnest(indcollation) FROM pg_index
                    UNION SELECT unnest(partcollation) FROM pg_partitioned_table
                    UNION SELECT rngcollation FROM pg_range
                    UNION SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass)
            ) AS used (name, provider, locale, stored, actual)
            WHERE stored IS NOT NULL AND (provider <> 'b' OR stored IS DISTINCT FROM actual) ORDER BY name NULLS FIRST LIMIT 1000""";

    private final PostgresServer server;
    private final Map<String, List<Collation>> byDatabase = new TreeMap<>();
    private volatile List<Collation> inUse = List.of();
    private volatile @Nullable Object scannedRun;
    private long scannedVersion = INCOMPLETE;
    private long scannedNanos;

    /**
     * A collation that a database uses.
     *
     * @param name quoted for SQL; null for the default of the database
     * @param locale with PostgreSQL's letter for its library; it determines the actual version
     */
    public record Collation(String database, @Nullable String name, String locale, String stored, String actual) {
        /** Whether this machine has another version than the stored one. */
        public boolean isMismatch() {
            return !stored.equals(actual);
        }

        private Warning warning() {
            return new Warning(
                    "collation_version",
                    "The database %s has stored version %s for %s, but this node has %s, so queries can miss rows. Install that version, or run REINDEX DATABASE there and then %s"
                            .formatted(
                                    database,
                                    stored,
                                    name == null ? "its default collation" : "the collation " + name,
                                    actual,
                                    name == null
                                            ? "ALTER DATABASE ... REFRESH COLLATION VERSION"
                                            : "ALTER COLLATION " + name + " REFRESH VERSION"));
        }
    }

    /** Knows no collation yet. */
    public CollationVersions(PostgresServer server) {
        this.server = server;
    }

    /** What the scans have found, without the built-in collations that match. Does not block. */
    public List<Collation> inUse() {
        return inUse;
    }

    /** Whether a scan has ended. */
    public boolean hasScanned() {
        return scannedRun != null;
    }

    /** One for each mismatch. Does not block. */
    public List<Warning> warnings() {
        return inUse.stream()
                .filter(Collation::isMismatch)
                .map(Collation::warning)
                .toList();
    }

    /**
     * Scans all databases if that is due. One that cannot be read keeps its last result.
     *
     * @param run differs for each start of PostgreSQL, which may load other libraries
     * @param version of the catalogs; negative if unknown
     */
    public void run(Object run, long version) {
        List<Warning> before = warnings();
        Duration pause = before.isEmpty() ? PAUSE : PAUSE_WITH_MISMATCH;
        boolean mayHaveChanged = version < 0 || version != scannedVersion;
        if (run.equals(scannedRun) && !(mayHaveChanged && System.nanoTime() - scannedNanos >= pause.toNanos())) {
            return;
        }
        try {
            List<String> databases = server.queries().databases();
            byDatabase.keySet().retainAll(Set.copyOf(databases));
            scannedVersion = version;
            databases.forEach(this::scan);
        } catch (IOException e) {
            LOG.debugf("The collations could not be checked: cause=%s", e.getMessage());
            return;
        }
        inUse = byDatabase.values().stream().flatMap(List::stream).toList();
        scannedNanos = System.nanoTime();
        scannedRun = run;
        warnings().stream()
                .filter(warning -> !before.contains(warning))
                .forEach(warning -> LOG.warnf("A collation has another version: cause=%s", warning.message()));
    }

    private void scan(String database) {
        try (JdbcSession session = server.queries().open(database, ANSWER_MAX)) {
            byDatabase.put(
                    database,
                    session.list(
                            IN_USE,
                            row -> new Collation(
                                    database, row.getString(1), row.getString(2), row.getString(3), row.getString(4))));
        } catch (IOException e) {
            scannedVersion = INCOMPLETE;
            LOG.debugf("The collations could not be checked: database=%s cause=%s", database, e.getMessage());
        }
    }
}
