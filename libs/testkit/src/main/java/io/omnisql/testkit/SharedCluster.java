package io.omnisql.testkit;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three nodes for all test classes of a JVM that inject no lasting faults. Each class gets its own role, with the rights
 * of the first role, and a database that this role owns. Use it as {@code @RegisterExtension static final SharedCluster
 * CLUSTER = new SharedCluster();}. Databases last until the next class begins. Roles stay, so two classes must not use
 * the same name.
 */
public final class SharedCluster implements BeforeAllCallback {
    /** The timeout is 5 s, so that a busy machine does not change the leader during a test. Some tests read unlogged tables. */
    private static final Map<String, String> SETTINGS = Map.of(
            "OMNISQL_TIMING_ELECTION_TIMEOUT_TICKS",
            "100",
            "OMNISQL_POSTGRES_ALLOW_UNLOGGED",
            "true",
            "OMNISQL_POSTGRES_PARAMETERS_PG_STAT_STATEMENTS_TRACK",
            "top");

    private static final String ADDED_DATABASES = """
            SELECT quote_ident(datname) FROM pg_database
            WHERE NOT datistemplate AND datname NOT IN ('postgres', current_database())""";

    private static final AtomicInteger CLASSES = new AtomicInteger();

    private static @Nullable TestCluster running;

    private @Nullable TestCluster cluster;
    private String name = "";

    /** JUnit's root store would close the nodes after each class, because Maven runs the classes one by one if it has several JVMs. */
    private static synchronized TestCluster startOnce() throws IOException {
        if (running == null) {
            Path folder = Files.createTempDirectory("omnisql-shared-");
            TestCluster started = TestCluster.start(folder, 3, SETTINGS);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started, folder)));
            running = started;
        }
        return running;
    }

    private static void stop(TestCluster started, Path folder) {
        try {
            started.close();
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also ends their sessions. PostgreSQL waits only five seconds for those, so this may take several attempts. */
    private void dropEarlierDatabases() {
        Awaitility.await("the databases of earlier classes are dropped")
                .atMost(TestCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> {
                    TestNode leader = leader();
                    for (String database : leader.queryPostgres(ADDED_DATABASES)) {
                        leader.executeInPostgres("DROP DATABASE " + database + " WITH (FORCE)");
                    }
                });
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, SQLException {
        if (context.getRequiredTestClass().getEnclosingClass() != null) {
            return; // A nested class uses the database of its enclosing class.
        }
        cluster = startOnce();
        cluster.awaitReady();
        dropEarlierDatabases();
        name = context.getRequiredTestClass().getSimpleName().toLowerCase(Locale.ROOT) + "_"
                + CLASSES.incrementAndGet();
        try (Connection first = cluster.connect(leader().id(), "leader")) {
            TestCluster.execute(
                    first,
                    "CREATE ROLE " + name + " LOGIN CREATEDB CREATEROLE PASSWORD '" + password() + "'",
                    "GRANT " + name + " TO CURRENT_USER",
                    "CREATE DATABASE " + name + " OWNER " + name);
        }
        cluster.awaitReady(); // Every node has now replayed the role and the database.
    }

    /** Returns the nodes. A test that disturbs them must leave all three running and connected. */
    public TestCluster cluster() {
        return requireNonNull(cluster, "Register the extension in a static field");
    }

    /** Returns the name of this class's role. */
    public String role() {
        return name;
    }

    /** Returns the password of this class's role. */
    public String password() {
        return TestCluster.PASSWORD;
    }

    /** Returns the name of this class's database. */
    public String database() {
        return name;
    }

    /** Returns the node that leads now. */
    public TestNode leader() {
        return cluster().leader();
    }

    /** Returns a node that does not lead now. */
    public TestNode follower() {
        return cluster().followers().getFirst();
    }

    /** Opens a session of this class's role in its database, at the default read level. */
    public Connection connect(TestNode node) throws SQLException {
        return connect(node, Map.of());
    }

    /** Opens a session at a read level: leader, linearizable or local. */
    public Connection connect(TestNode node, String readLevel) throws SQLException {
        return connect(node, Map.of("options", "-c omnisql.read_level=" + readLevel));
    }

    /** Opens a session with properties of the JDBC driver, which may also name another user and password. */
    public Connection connect(TestNode node, Map<String, String> properties) throws SQLException {
        return node.connect(role(), database(), properties);
    }

    /** Returns a connection URI for libpq. */
    public String uri(TestNode node) {
        return node.uri(role(), database());
    }

    /** Returns the address of a path on the node's HTTP port. */
    public URI http(TestNode node, String path) {
        return URI.create("http://127.0.0.1:" + node.httpPort() + path);
    }

    /** Returns the address of a path on the node's management port. */
    public URI admin(TestNode node, String path) {
        return URI.create("http://127.0.0.1:" + node.adminPort() + path);
    }
}
