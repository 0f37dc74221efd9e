package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.testkit.ReleaseBuild;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Groups and routers, as processes. */
final class TestDatabase implements AutoCloseable {
    static final String SECRET = "the secret of all routers in a test";

    private final Path folder;
    private final Path secret;
    private final List<TestCluster> groups = new ArrayList<>();
    private final List<TestRouter> routers = new ArrayList<>();
    private @Nullable ReleaseBuild release;

    TestDatabase(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.secret = Files.createFile(
                folder.resolve("router-secret"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, SECRET);
    }

    /** Starts a cluster with these settings, and gives its addresses to the routers. Does not wait. */
    @CanIgnoreReturnValue
    TestCluster addGroup(int nodes, Map<String, String> settings) throws IOException {
        var all = new HashMap<>(settings);
        all.put("OMNISQL_SQL_ROUTER_SECRET_FILE", secret.toString());
        TestCluster group = TestCluster.configure(
                Files.createDirectories(folder.resolve("group-" + (groups.size() + 1))), nodes, all);
        groups.add(group);
        if (release != null) {
            group.useProgram(release.node());
        }
        group.ids().forEach(id -> group.node(id).start());
        for (TestRouter router : routers) {
            router.addGroup(groups.size(), group);
        }
        return group;
    }

    /** Waits for the groups, then starts a router with these settings and waits for it. */
    @CanIgnoreReturnValue
    TestRouter addRouter(Map<String, String> settings) throws IOException {
        groups.forEach(TestCluster::awaitReady);
        TestRouter router = startRouter(settings);
        router.awaitReady();
        for (int number = 1; number <= groups.size(); number++) {
            router.await("/v1/groups", "\"number\":" + number);
        }
        return router;
    }

    /** Starts a router with these settings, and does not wait for it. */
    TestRouter startRouter(Map<String, String> settings) throws IOException {
        var router = new TestRouter(folder.resolve("router-" + (routers.size() + 1)), secret);
        routers.add(router);
        router.useRelease(release);
        for (int number = 1; number <= groups.size(); number++) {
            router.addGroup(number, group(number));
        }
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            router.set(setting.getKey(), setting.getValue());
        }
        router.start();
        return router;
    }

    /** The groups and routers that are added from now on run this release; null for the current one. */
    void useRelease(@Nullable ReleaseBuild chosen) {
        release = chosen;
    }

    List<TestCluster> groups() {
        return List.copyOf(groups);
    }

    TestCluster group(int number) {
        return groups.get(number - 1);
    }

    void awaitNoPreparedTransactions() {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> {
                    for (TestCluster group : groups) {
                        assertThat(group.query("SELECT gid FROM pg_prepared_xacts"))
                                .isEmpty();
                    }
                });
    }

    /** That of -Dseed, or else one that depends on the commit. */
    static long seed() {
        return Long.getLong("seed", Long.parseLong(System.getProperty("seed.base", "0"), 16));
    }

    /** The SQLSTATE with which a statement fails; empty if it succeeds. */
    static String stateOf(Connection connection, String sql) {
        try {
            TestCluster.execute(connection, sql);
            return "";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    @Override
    public void close() throws IOException {
        for (TestRouter router : routers) {
            router.close();
        }
        for (TestCluster group : groups) {
            group.close();
        }
    }
}
