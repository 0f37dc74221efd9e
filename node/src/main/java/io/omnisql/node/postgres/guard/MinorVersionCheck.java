package io.omnisql.node.postgres.guard;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this PostgreSQL is of a minor release that must not write to its data. From 17.12 and 18.7 on, a new row type has a
 * version, which each stored value of that type must carry ({@code src/backend/catalog/README.attver.md}). An older release writes none,
 * and a newer one then refuses to read the value. An older release may read and replay.
 *
 * <p>The catalogs show such types, so the check holds wherever the data come from. Thread-safe.
 */
public final class MinorVersionCheck {
    private static final Logger LOG = Logger.getLogger(MinorVersionCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    /** A scan logs in to each database, and DDL may change the catalogs all the time. A promotion never relies on it. */
    private static final Duration RESCAN_PAUSE = Duration.ofSeconds(15);

    private static final long UNKNOWN = -1;

    private static final String SERVER = """
            SELECT pg_postmaster_start_time()::text, current_setting('server_version_num')::int % 10000""";

    private static final String VERSIONED_TYPE = """
            SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid, pg_options_to_table(attoptions)
             WHERE attoptions IS NOT NULL AND option_name = 'pg_attver' AND relpersistence <> 't' LIMIT 1""";

    private final PostgresServer server;
    private volatile LongSupplier catalogVersion = () -> UNKNOWN;
    private volatile Optional<String> objection = Optional.empty();
    private volatile boolean mayBeOlder = true;

    /** What the last complete scan has seen. Guarded by this. */
    private @Nullable Scan scanned;

    /** One run of PostgreSQL. Its programs and its data can be replaced only between two runs. */
    private record Run(String startTime, int minor) {}

    private record Scan(Run run, long catalogVersion) {}

    /** Checks nothing yet. */
    public MinorVersionCheck(PostgresServer server) {
        this.server = server;
    }

    /**
     * Checks again after each start of PostgreSQL, and soon after a change of the catalogs.
     *
     * @param offer returns the primary or standby that takes clients, or null
     * @param version returns the version of the catalogs; negative if unknown
     */
    public void start(Periodic periodic, Supplier<@Nullable Object> offer, LongSupplier version) {
        catalogVersion = version;
        periodic.start("minor-version-check", PERIOD, new Periodic.Task() {
            private @Nullable Object scannedOffer;
            private long scannedVersion;
            private long scannedNanos;

            @Override
            public void run() {
                Object current = offer.get();
                long before = version.getAsLong();
                boolean isRescanDue = (before < 0 || before != scannedVersion)
                        && System.nanoTime() - scannedNanos >= RESCAN_PAUSE.toNanos();
                try {
                    if (current != null && (isRescanDue || !current.equals(scannedOffer)) && scan()) {
                        scannedOffer = current;
                        scannedVersion = before;
                        scannedNanos = System.nanoTime();
                    }
                } catch (IOException e) {
                    LOG.debugf("The minor version could not be checked: cause=%s", e.getMessage());
                }
            }
        });
    }

    /** Why this PostgreSQL must not write, according to the last scan. Does not block. */
    public Optional<String> objection() {
        return objection;
    }

    /** The {@link #objection} as a warning. Does not block. */
    public List<Warning> warnings() {
        return objection.stream()
                .map(text -> new Warning("minor_version", text))
                .toList();
    }

    /** Throws {@link IOException} if PostgreSQL must not write to its present data. It must accept sessions. */
    public void require() throws IOException {
        boolean _ = scan();
        throwObjection();
    }

    /** Like {@link #require}, but passes without an answer: replayed locks can block a standby's sessions until its promotion. */
    public void requireOfStandby() throws IOException {
        try {
            if (mayBeOlder && server.acceptsSessions()) {
                boolean _ = scan();
            }
        } catch (IOException e) {
            LOG.debugf("The minor version could not be checked: cause=%s", e.getMessage());
        }
        throwObjection();
    }

    private void throwObjection() throws IOException {
        Optional<String> found = objection;
        if (found.isPresent()) {
            throw new IOException(found.get());
        }
    }

    /** Updates the {@link #objection}. Returns false if a database has admitted no session; clients cannot write there either. */
    public synchronized boolean scan() throws IOException {
        long version = catalogVersion.getAsLong();
        var scan = new Scan(server.queries().single(SERVER, row -> new Run(row.getString(1), row.getInt(2))), version);
        if (version >= 0 && scan.equals(scanned)) {
            return true;
        }
        boolean isComplete = true;
        mayBeOlder = scan.run.minor < neededMinor();
        for (String database : mayBeOlder ? server.queries().databases() : List.<String>of()) {
            try (JdbcSession session = server.queries().open(database, ANSWER_MAX)) {
                if (!session.list(VERSIONED_TYPE, _ -> true).isEmpty()) {
                    object(scan, database);
                    return true;
                }
            } catch (IOException e) {
                LOG.debugf("The minor version could not be checked: database=%s cause=%s", database, e.getMessage());
                isComplete = false;
            }
        }
        if (isComplete) {
            scanned = scan;
            objection = Optional.empty();
        }
        return isComplete;
    }

    private int neededMinor() {
        return switch (server.version()) {
            case V17 -> 12;
            case V18 -> 7;
            case V19 -> 0;
        };
    }

    private void object(Scan scan, String database) {
        String text =
                ("PostgreSQL %1$s.%2$d must not write to these data, because newer releases could not read its values."
                                + " Install %1$s.%3$d or newer, and restart the node")
                        .formatted(server.version(), scan.run.minor, neededMinor());
        if (objection.isEmpty()) {
            LOG.warnf("This node does not run the primary: database=%s cause=%s", database, text);
        }
        scanned = scan;
        objection = Optional.of(text);
    }
}
