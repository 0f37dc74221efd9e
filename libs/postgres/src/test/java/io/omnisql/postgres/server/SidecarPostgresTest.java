package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the node together with the shipped entrypoint of the PostgreSQL container. */
@Tag("long")
class SidecarPostgresTest {
    private static final String DERIVED_FROM_SHARED_BUFFERS =
            "'wal_buffers', 'io_max_concurrency', 'commit_timestamp_buffers', 'subtransaction_buffers', 'transaction_buffers', 'shared_memory_size', 'shared_memory_size_in_huge_pages'";
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private TestSidecar sidecar;
    private PostgresServer server;

    @BeforeEach
    void startContainer() throws IOException {
        sidecar = TestSidecar.start(folder);
        await().atMost(SOON).until(() -> sidecar.printed().contains("waiting for the node"));
        server = sidecar.server();
        server.kill();
    }

    @AfterEach
    void endContainer() throws IOException {
        sidecar.close();
        server.close();
    }

    private void startPrimary() throws IOException {
        server.startPrimary();
        server.awaitSessions(SOON);
    }

    @Test
    void makesADatabaseLikeTheEmbeddedOneAndPrintsItsLog() throws Exception {
        server.initialise();
        startPrimary();

        try (var embedded = TestPostgres.start();
                PostgresSession one = server.session(SOON);
                PostgresSession other = embedded.server().session(SOON)) {
            String settings =
                    "SELECT string_agg(name || '=' || setting, ', ' ORDER BY name) FROM pg_settings WHERE name NOT IN"
                            + " ('config_file', 'data_directory', 'hba_file', 'hosts_file', 'ident_file', 'unix_socket_directories', 'primary_conninfo')"
                            + " AND name NOT IN ('shared_buffers', 'max_wal_size', " + DERIVED_FROM_SHARED_BUFFERS
                            + ")";
            String sizes = "SELECT current_setting('shared_buffers') || ' ' || current_setting('max_wal_size')";
            String locale =
                    "SELECT concat_ws(' ', encoding, datlocprovider, datcollate, datctype, datlocale) FROM pg_database WHERE oid = 1";
            assertThat(one.single(settings)).isEqualTo(other.single(settings));
            assertThat(one.single(sizes))
                    .as("a container has less memory and disk")
                    .isEqualTo("64MB 512MB");
            assertThat(other.single(sizes)).as("PostgreSQL's defaults").isEqualTo("128MB 1GB");
            assertThat(one.single(locale)).isEqualTo(other.single(locale));
        }
        assertThat(server.objectionTo(Map.of("work_mem", "8MB"), SOON)).isEmpty();
        assertThat(server.objectionTo(Map.of("work_mem", "much"), SOON).orElseThrow())
                .contains("work_mem");
        await().atMost(SOON).until(() -> sidecar.printed().contains("ready to accept connections"));

        assertThat(sidecar.end()).isZero();
        assertThat(server.isRunning()).isFalse();
        assertThat(server.lastFailure()).doesNotContain("PANIC");
        assertThat(server.files().control().isInProduction())
                .as("a clean shutdown")
                .isFalse();
    }

    @Test
    void postgresRunsOnlyAfterARequestOfTheNode() throws Exception {
        assertThat(server.files().exists()).isFalse();
        server.initialise();
        startPrimary();
        try (PostgresSession session = server.session(SOON)) {
            session.execute("CREATE TABLE public.kept AS SELECT 7 AS seven");
        }

        TestPostgres.postmaster(sidecar.dataFolder()).destroyForcibly();
        await().atMost(SOON).until(() -> !server.isRunning());
        server.kill();
        startPrimary();
        sidecar.crashAndRestart();
        await().atMost(SOON).until(() -> !server.isRunning());

        server.kill();
        startPrimary();
        try (PostgresSession session = server.session(SOON)) {
            assertThat(session.single("SELECT seven FROM public.kept")).isEqualTo("7");
        }
        ProcessHandle running = TestPostgres.postmaster(sidecar.dataFolder());
        server.log().close(); // The pipe must have only one reader.
        try (PostgresServer restartedNode = sidecar.server()) {
            restartedNode.kill();
        }
        assertThat(running.isAlive()).isFalse();
    }

    @Test
    void waitingCommitStaysInvisibleWhenOnlyTheMainProcessIsKilled() throws Exception {
        server.initialise();
        startPrimary();

        assertThat(TestPostgres.killPostmasterDuringCommit(server, sidecar.dataFolder()))
                .doesNotContainPattern("\\bvisible");
    }

    @Test
    void standbyIsPromotedAndShutDown() throws Exception {
        server.initialise();
        server.startStandby();
        server.awaitSessions(SOON);
        assertThat(server.files().control().isInProduction()).isFalse();

        server.promote();

        await().atMost(SOON).until(() -> server.files().control().isInProduction());
        assertThat(server.files().walFiles()).contains("00000002.history");
        assertThat(server.shutDown(SOON)).isTrue();
    }

    @Test
    void failedRewindIsReported() throws IOException {
        server.initialise();

        assertThatThrownBy(server::rewind).isInstanceOf(IOException.class).hasMessageContaining("failed");
    }

    @Test
    void containerOfAnotherVersionIsRefused() {
        assertThatThrownBy(() -> sidecar.server(TestPostgres.OTHER_VERSION))
                .hasMessageContainingAll(
                        TestPostgres.OTHER_VERSION + " is needed", "(PostgreSQL) " + TestPostgres.VERSION);
    }
}
