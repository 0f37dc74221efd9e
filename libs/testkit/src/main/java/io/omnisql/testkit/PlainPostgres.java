package io.omnisql.testkit;

import io.omnisql.postgres.server.PostgresBinaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** A PostgreSQL without a cluster, with the same role, password and database as {@link TestCluster}. */
public final class PlainPostgres implements AutoCloseable {
    private static final int NOBODY = 65_534;
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final PostgresBinaries binaries = PostgresPrograms.binaries();
    private final Path folder = Files.createTempDirectory("omnisql-plain-");
    private final int port = FreePorts.next();
    private final String options;

    /** Starts the server and waits until it answers. */
    public PlainPostgres() throws IOException {
        this("scram-sha-256", false);
    }

    private PlainPostgres(String authentication, boolean isDurable) throws IOException {
        if (IS_ROOT) {
            Files.setAttribute(folder, "unix:uid", NOBODY);
        }
        run(
                "initdb",
                "--pgdata=data",
                "--username=postgres",
                "--auth-local=trust",
                "--auth-host=" + authentication,
                "--encoding=UTF8",
                "--locale=C",
                "--lc-ctype=C.UTF-8",
                "--locale-provider=builtin",
                "--builtin-locale=C.UTF-8",
                "--no-sync");
        options = "-p " + port + " -h 127.0.0.1 -k " + folder + " -c fsync=" + isDurable
                + " -c timezone=UTC -c max_prepared_transactions=20 -c wal_level=logical";
        start();
        try (Connection superuser = connectAsSuperuser("postgres")) {
            TestCluster.execute(
                    superuser,
                    "CREATE ROLE app LOGIN CREATEROLE CREATEDB PASSWORD '" + TestCluster.PASSWORD + "'",
                    "CREATE DATABASE omnisql OWNER app");
        } catch (SQLException e) {
            close();
            throw new IOException(e);
        }
    }

    /** Starts a server for tests that depend on timing: commits wait for the disk, and clients spend no time on SCRAM. */
    public static PlainPostgres forLoad() {
        try {
            return new PlainPostgres("password", true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the server without a checkpoint, which breaks all sessions. */
    public void crash() throws IOException {
        run("pg_ctl", "stop", "--wait", "--pgdata=data", "--mode=immediate");
    }

    /** Starts the server after {@link #crash}, with its data and its port, and waits until it has recovered. */
    public void start() throws IOException {
        run("pg_ctl", "start", "--wait", "--pgdata=data", "--log=log", "--options=" + options);
    }

    /** The connection URI of the first role, with its password. */
    public String url() {
        return url(port);
    }

    /** The connection URI of the first role with another port on 127.0.0.1, such as that of a {@link FaultProxy}. */
    public String url(int otherPort) {
        String password =
                URLEncoder.encode(TestCluster.PASSWORD, StandardCharsets.UTF_8).replace("+", "%20");
        return "postgresql://" + TestCluster.ROLE + ":" + password + "@127.0.0.1:" + otherPort + "/omnisql";
    }

    /** Runs a statement as the first role, in a session of its own. */
    public void execute(String sql) throws SQLException {
        try (Connection connection = connect()) {
            TestCluster.execute(connection, sql);
        }
    }

    /** Runs a query that returns one integer, as the first role and in a session of its own. */
    public long number(String sql) throws SQLException {
        try (Connection connection = connect()) {
            return Long.parseLong(TestCluster.query(connection, sql).getFirst());
        }
    }

    /** Returns the TCP port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** Opens a session of the first role. */
    public Connection connect() throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", TestCluster.ROLE);
        properties.setProperty("password", TestCluster.PASSWORD);
        properties.setProperty("socketTimeout", "60");
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/omnisql", properties);
    }

    /** Opens a superuser session. */
    public Connection connectAsSuperuser(String database) throws SQLException {
        return DirectConnection.open(folder.resolve("data"), "postgres", database);
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) { // PostgreSQL refuses to run as root.
            command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.add(binaries.program(program));
        command.addAll(List.of(arguments));
        Program.Result result = Program.run(folder, Duration.ofMinutes(2), command.toArray(String[]::new));
        if (result.exitCode() != 0) {
            throw new IOException(program + " failed: " + result.output());
        }
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(folder.resolve("data/postmaster.pid"))) {
            crash();
        }
        Folders.delete(folder);
    }
}
