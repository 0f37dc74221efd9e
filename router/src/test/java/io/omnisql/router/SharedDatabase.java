package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Folders;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Two groups of one node and a router, for all test classes of a JVM. A class may kill their processes, but must add no group or router.
 * Roles stay, so two classes must not use the same name.
 */
record SharedDatabase(Path folder, TestDatabase database, TestRouter router) {
    private static final String SCHEMAS = """
            SELECT quote_ident(nspname) FROM pg_namespace WHERE nspname !~ '^(pg_|omnisql|information_schema$)'""";
    private static final String LEFTOVERS = """
            SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace
            UNION ALL SELECT 'a sharded table' FROM omnisql.sharded_table
            UNION ALL SELECT 'a reference table' FROM omnisql.reference_table
            UNION ALL SELECT 'a default privilege' FROM pg_default_acl""";

    private static volatile @Nullable SharedDatabase running;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(SharedDatabase::stop));
    }

    /** Returns it without tables. It is started anew only if an earlier class has left something that cannot be healed or dropped. */
    static SharedDatabase empty() throws IOException {
        SharedDatabase used = running;
        if (used != null) {
            try {
                used.heal();
                used.dropSchemas();
                return used;
            } catch (SQLException | AssertionError | ConditionTimeoutException e) {
                System.err.println("The shared database is replaced: " + e);
                stop();
            }
        }
        SharedDatabase started = start(Files.createTempDirectory("omnisql-shared-"));
        running = started;
        return started;
    }

    private static SharedDatabase start(Path folder) throws IOException {
        var database = new TestDatabase(folder);
        try {
            database.addGroup(1, Map.of());
            database.addGroup(1, Map.of());
            return new SharedDatabase(folder, database, database.addRouter(Map.of()));
        } catch (Throwable failure) {
            database.close();
            Folders.delete(folder);
            throw failure;
        }
    }

    private static void stop() {
        SharedDatabase stopped = running;
        running = null;
        if (stopped != null) {
            try {
                stopped.database.close();
                Folders.delete(stopped.folder);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void heal() throws IOException {
        router.wires().forEach(Wire::reset);
        database.groups().forEach(TestCluster::recover);
        router.start();
        router.awaitReady();
        database.awaitNoPreparedTransactions();
    }

    private void dropSchemas() throws SQLException {
        // The groups may still be rolling back the last test.
        try (Connection owner = router.connect(Map.of("options", "-c lock_timeout=1min"))) {
            for (String schema : TestCluster.query(owner, SCHEMAS)) {
                TestCluster.execute(owner, "DROP SCHEMA " + schema + " CASCADE");
            }
            TestCluster.execute(
                    owner,
                    "SELECT lo_unlink(oid) FROM pg_largeobject_metadata",
                    "CREATE SCHEMA public AUTHORIZATION pg_database_owner",
                    "GRANT USAGE ON SCHEMA public TO PUBLIC");
        }
        for (TestCluster group : database.groups()) {
            assertThat(group.leader().queryPostgres(LEFTOVERS)).isEmpty();
        }
    }
}
