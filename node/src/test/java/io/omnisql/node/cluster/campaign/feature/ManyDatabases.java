package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Tenants do what the owner of a database may do: create and drop it, give it extreme settings, and raise any error. */
final class ManyDatabases implements Feature {
    private static final int TENANTS = 6;

    private static final List<String> ERRORS = List.of("XX000", "XX001", "XX002", "58030", "58P01", "53100", "53200");

    /** A database that an interrupted step has created, dropped or left in use. */
    private static final Set<String> AFTER_AN_INTERRUPTED_STEP = Set.of("42P04", "23505", "3D000", "55000", "55006");

    private final AtomicInteger done = new AtomicInteger();

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        String tenant = "tenant_" + random.nextInt(TENANTS);
        try (Connection session = clients.connect()) {
            execute(session, "DROP DATABASE IF EXISTS " + tenant + " WITH (FORCE)", "CREATE DATABASE " + tenant);
            clients.runIn(tenant, "CREATE TABLE own AS SELECT generate_series(1, 1000) AS n");
            setExtremes(session, tenant, random.nextInt(1000));
            done.incrementAndGet();
            raise(session, ERRORS.get(random.nextInt(ERRORS.size())));
        } catch (SQLException e) {
            if (!AFTER_AN_INTERRUPTED_STEP.contains(String.valueOf(e.getSQLState())) && !hasMetAutovacuum(e)) {
                throw e;
            }
        }
        LockSupport.parkNanos(Duration.ofSeconds(4).toNanos()); // Each database is 7 MB of WAL.
    }

    /** PostgreSQL lets no ordinary role force a worker out. For a session of the node, a superuser, its error has another detail. */
    private static boolean hasMetAutovacuum(SQLException error) {
        return "42501".equals(error.getSQLState())
                && String.valueOf(error.getMessage()).contains("pg_signal_backend");
    }

    /** Sets half of the planner's parameters, which the seed selects, to one of their limits. */
    private static void setExtremes(Connection session, String tenant, int seed) throws SQLException {
        String statements = """
            SELECT format('ALTER DATABASE %2$s SET %%I = %%L', name,
                    CASE WHEN vartype = 'bool' THEN 'off' WHEN vartype = 'integer' THEN min_val ELSE least(max_val::float8, 1e308)::text END)
            FROM pg_settings WHERE context = 'user' AND category LIKE 'Query Tuning%%' AND vartype IN ('bool', 'integer', 'real')
                AND name NOT LIKE 'jit%%' AND hashtext(name || %1$d) %% 2 = 0""".formatted(seed, tenant);
        execute(session, String.join(";", query(session, statements)));
    }

    private static void raise(Connection session, String sqlState) throws SQLException {
        try {
            execute(session, "DO $$ BEGIN RAISE SQLSTATE '" + sqlState + "'; END $$");
        } catch (SQLException e) {
            if (!sqlState.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** The comparison of the nodes needs a working planner, and databases that admit it. */
    @Override
    public void settle(TestCluster cluster) throws SQLException {
        for (String statement : cluster.query("""
                SELECT format(CASE datconnlimit WHEN -2 THEN 'DROP DATABASE %I' ELSE 'ALTER DATABASE %I RESET ALL' END, datname)
                FROM pg_database WHERE datname LIKE 'tenant%'""")) {
            cluster.execute(statement);
        }
    }

    @Override
    public void check(TestCluster cluster) {
        assertThat(done).as("databases of tenants").hasPositiveValue();
    }
}
