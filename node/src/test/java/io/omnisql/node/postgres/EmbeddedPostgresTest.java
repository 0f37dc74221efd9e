package io.omnisql.node.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.pgclient.PostgresError;
import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedPostgresTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void acceptsTrustedSessionsOnItsPrivateSocket() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session("postgres")) {
            assertThat(session.single("SELECT current_user || ' ' || $1::int * 2", "21"))
                    .isEqualTo("omnisql_system 42");
            assertThat(session.single(
                            "SELECT datlocprovider::text || datlocale FROM pg_database WHERE datname = 'postgres'"))
                    .isEqualTo("bC.UTF-8");
        }
    }

    @Test
    void acceptsNoOtherConnections() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session("postgres")) {
            assertThat(session.single("SELECT '[' || current_setting('listen_addresses') || ']'"))
                    .isEqualTo("[]");
            assertThat(session.single("SELECT string_agg(DISTINCT type, ',') FROM pg_hba_file_rules"))
                    .isEqualTo("local");
            assertThat(Files.getPosixFilePermissions(
                            postgres.instance().socketAddress().getPath().getParent()))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void handlesResponsesLargerThanTheSocketBuffers() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session("postgres")) {
            byte[] name = "wide".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
            session.out().parse(name, "SELECT repeat($1, 10)", new int[] {25});
            for (int i = 0; i < 2_000; i++) {
                session.out().bindText(name, "x".repeat(1_000)).execute();
            }
            session.out().sync();

            int rows = 0;
            for (char type = session.next(); type != 'Z'; type = session.next()) {
                rows += type == 'D' ? 1 : 0;
            }

            assertThat(rows).isEqualTo(2_000);
        }
    }

    @Test
    void sessionContinuesAfterAnError() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session("postgres")) {
            assertThatThrownBy(() -> session.rows("SELECT 1/0"))
                    .isInstanceOfSatisfying(
                            PostgresError.class, e -> assertThat(e.sqlState()).isEqualTo("22012"));
            assertThat(session.single("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void isRestartedAfterACrashAndNotifiesInOrder() throws IOException {
        try (var postgres = TestPostgres.start()) {
            List<String> events = new CopyOnWriteArrayList<>();
            postgres.instance().addListener(new PostgresInstance.Listener() {
                @Override
                public void ready() {
                    events.add("ready");
                }

                @Override
                public void stopped() {
                    events.add("stopped");
                }
            });

            postgres.kill();

            await().atMost(SOON).untilAsserted(() -> assertThat(events).containsExactly("ready", "stopped", "ready"));
            try (PostgresSession session = postgres.session("postgres")) {
                assertThat(session.single("SELECT 1")).isEqualTo("1");
            }
        }
    }

    @Test
    void terminatesOrphanedProcessesInItsFolder(@TempDir Path folder) throws Exception {
        var settings = TestPostgres.settings(folder, Map.of());
        EmbeddedPostgres.start(settings).close();
        assertThat(settings.socketFolder()).doesNotExist();
        ClusterFolder.socketFolder(settings.socketFolder(), ProcessUser.current());
        var cluster = new ClusterFolder(settings.dataFolder(), ProcessUser.current());
        Process earlier = new PostgresProcess(
                        PostgresBinaries.unpackedIn(settings.binariesFolder()),
                        cluster,
                        ServerSettings.of(settings, cluster))
                .start();
        await().atMost(SOON).until(() -> Files.exists(cluster.data().resolve("postmaster.pid")));

        try (EmbeddedPostgres later = EmbeddedPostgres.start(settings)) {
            later.awaitReady(SOON);

            assertThat(earlier.isAlive()).isFalse();
            assertThat(later.pid()).isNotEqualTo(earlier.pid());
        }
    }

    @Test
    void closeLeavesNoProcess() throws IOException {
        var postgres = TestPostgres.start();
        ProcessHandle main = ProcessHandle.of(postgres.instance().pid()).orElseThrow();
        List<ProcessHandle> all = main.descendants().toList();

        postgres.close();

        assertThat(all).isNotEmpty();
        await().atMost(SOON).until(() -> all.stream().noneMatch(ProcessHandle::isAlive));
        assertThat(main.isAlive()).isFalse();
        assertThat(Files.exists(postgres.folder())).isFalse();
    }

    @Test
    void reportsTheVersionsThatReplicasMustShare() throws IOException {
        try (var first = TestPostgres.start();
                var second = TestPostgres.start();
                PostgresSession one = first.session("postgres");
                PostgresSession other = second.session("postgres")) {
            PostgresVersions versions = PostgresVersions.read(one);

            assertThat(versions).isEqualTo(PostgresVersions.read(other));
            assertThat(versions.serverVersion()).matches("1700\\d\\d");
            assertThat(versions.timeZones()).hasSize(32);
        }
    }

    @Test
    void doesNotRunAsRoot(@TempDir Path closed) throws IOException {
        assumeThat(ProcessUser.self()).as("needs root").isZero();
        Path secret = Files.writeString(closed.resolve("secret"), "root's own");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        try (EmbeddedPostgres postgres = started(closed);
                PostgresSession superuser = session(postgres)) {
            superuser.execute("CREATE TABLE stolen (line text)");

            assertThatThrownBy(() -> superuser.execute("COPY stolen FROM '" + secret + "'"))
                    .hasMessageContaining("Permission denied");
            superuser.execute(
                    "COPY stolen FROM PROGRAM 'id -u; id -G; grep -E \"^(CapPrm|NoNewPrivs)\" /proc/self/status; env'"
                            + " (DELIMITER '|')");

            assertThat(superuser.single("SELECT string_agg(line, '|') FROM stolen WHERE line !~ '='"))
                    .isEqualTo("65521|65521|CapPrm:\t0000000000000000|NoNewPrivs:\t1");
            assertThat(superuser.single("SELECT count(*) FROM stolen WHERE line ~ '^(HOME|JAVA_HOME|USER)='"))
                    .isEqualTo("0");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 65534})
    void usesTheFolderOfAnEarlierRelease(int earlierUser, @TempDir Path folder) throws IOException {
        assumeThat(ProcessUser.self()).as("needs root to use other users").isZero();
        try (EmbeddedPostgres before = started(folder);
                PostgresSession session = session(before)) {
            session.execute("CREATE TABLE kept AS SELECT 7 AS seven");
        }
        Path files = TestPostgres.settings(folder, Map.of()).dataFolder();
        try (var paths = Files.walk(files)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                Files.setAttribute(path, "unix:uid", earlierUser);
                Files.setAttribute(path, "unix:gid", earlierUser);
            }
        }

        try (EmbeddedPostgres after = started(folder);
                PostgresSession session = session(after)) {
            assertThat(session.single("SELECT seven FROM kept")).isEqualTo("7");
        }
        assertThat(ProcessUser.owner(files)).isZero();
        try (var paths = Files.walk(files.resolve("pgdata"))) {
            assertThat(paths)
                    .allSatisfy(path -> assertThat(ProcessUser.owner(path)).isEqualTo(ProcessUser.ID));
        }
    }

    private static EmbeddedPostgres started(Path folder) throws IOException {
        EmbeddedPostgres postgres = EmbeddedPostgres.start(TestPostgres.settings(folder, Map.of()));
        postgres.awaitReady(SOON);
        return postgres;
    }

    private static PostgresSession session(EmbeddedPostgres postgres) throws IOException {
        return PostgresSession.open(postgres.socketAddress(), postgres.superuser(), "postgres", Map.of(), SOON);
    }

    @Test
    void socketFolderOfAnotherUserIsRefused(@TempDir Path folder) throws Exception {
        assumeThat(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))
                .as("needs root to use another user")
                .isEqualTo(0);
        Path planted = Files.createDirectory(folder.resolve("planted"));
        Files.setAttribute(planted, "unix:uid", 12345);

        assertThatThrownBy(() -> ClusterFolder.socketFolder(planted, ProcessUser.DEDICATED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to user 12345");
    }
}
