package io.omnisql.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.awaitility.Awaitility.await;

import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A {@link ScriptedCluster} with its PostgreSQL, a superuser's connection past the nodes, and the clients of one test. */
final class SessionFixture implements AutoCloseable {
    static final int LEADER = 1;
    static final int FOLLOWER = 2;

    final PlainPostgres postgres;
    final ScriptedCluster cluster;
    private final Connection superuser;
    private final List<WireClient> clients = new ArrayList<>();

    /** Starts the nodes. */
    interface Nodes {
        ScriptedCluster on(PlainPostgres postgres) throws SQLException;
    }

    SessionFixture(String schema) throws IOException, SQLException {
        this(schema, postgres -> new ScriptedCluster(postgres, null));
    }

    SessionFixture(String schema, Nodes nodes) throws IOException, SQLException {
        postgres = ScriptedCluster.startPostgres();
        superuser = postgres.connectAsSuperuser(TestCluster.DATABASE);
        postgres.execute(schema);
        cluster = nodes.on(postgres);
    }

    /** A client of the follower. */
    WireClient open(String... settings) throws IOException {
        return open(FOLLOWER, settings);
    }

    WireClient open(int node, String... settings) throws IOException {
        WireClient client = cluster.open(node, settings);
        clients.add(client);
        return client;
    }

    /** Runs statements as the superuser, and lets the nodes know that a catalog has changed. */
    void change(String... statements) throws SQLException {
        TestCluster.execute(superuser, statements);
        cluster.catalogVersion.incrementAndGet();
    }

    /** The rows of a superuser's query, joined by commas. */
    String direct(String sql) throws SQLException {
        return String.join(",", TestCluster.query(superuser, sql));
    }

    /** Waits until this many backends wait for a lock. */
    void awaitBlocked(int count) {
        until(() -> direct("SELECT count(*) FROM pg_locks WHERE NOT granted").equals(Integer.toString(count)));
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(TestCluster.TIMEOUT).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    /** Ends the clients and their backends, and begins a term. */
    void reset() throws IOException, SQLException {
        for (WireClient client : clients) {
            client.close();
        }
        clients.clear();
        direct("SELECT pg_advisory_unlock_all()");
        cluster.outcome = completedFuture(new WatchedWrite.Outcome.RolledBack());
        cluster.beginTerm();
        until(() -> cluster.server(LEADER).sessions() + cluster.server(FOLLOWER).sessions() == 0);
        until(() -> direct("SELECT pid FROM pg_stat_activity WHERE usename = '" + TestCluster.ROLE + "'")
                .isEmpty());
    }

    @Override
    public void close() throws IOException, SQLException {
        try (postgres;
                superuser) {
            cluster.close();
        }
    }
}
