package io.omnisql.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class EmbeddedPostgresTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    void acceptsOnlyTrustedSessionsOnItsPrivateSocket() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            assertThat(session.single("SELECT current_user || ' ' || $1::int * 2", "21"))
                    .isEqualTo("omnisql_system 42");
            assertThat(session.single("SELECT '[' || current_setting('listen_addresses') || ']'"))
                    .isEqualTo("[]");
            assertThat(session.single("SELECT string_agg(DISTINCT type, ',') FROM pg_hba_file_rules"))
                    .isEqualTo("local");
            assertThat(Files.getPosixFilePermissions(
                            postgres.server().socketAddress().getPath().getParent()))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void knowsTheLettersOfOtherAlphabets() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            assertThat(session.single("SELECT to_tsvector('simple', 'Ärger ПРИВЕТ')::text"))
                    .isEqualTo("'ärger':1 'привет':2");
        }
    }

    @Test
    void sessionHandlesErrorsAndResponsesLargerThanTheSocketBuffers() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            assertThatThrownBy(() -> session.rows("SELECT 1/0"))
                    .isInstanceOfSatisfying(
                            PostgresError.class, e -> assertThat(e.sqlState()).isEqualTo("22012"));
            assertThat(session.rows("SELECT repeat($1, 10) FROM generate_series(1, 2000)", "x".repeat(1_000)))
                    .hasSize(2_000);
        }
    }

    /** A crash recovery makes undecided commits visible, so the node must decide whether and how PostgreSQL starts. */
    @Test
    void crashOfABackendEndsPostgresForGood() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            ProcessHandle.of(session.pid()).orElseThrow().destroyForcibly();

            await().atMost(SOON).until(() -> !postgres.server().isRunning());
            assertThatThrownBy(() -> postgres.server().awaitSessions(SOON))
                    .hasMessageContaining("terminated by signal 9");
        }
    }

    @Test
    void errorOfASessionIsNotGivenAsTheReasonForALaterEnd() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            PostgresServer server = postgres.server();
            assertThatThrownBy(() -> session.execute("SELECT pg_terminate_backend(pg_backend_pid())"))
                    .isInstanceOf(IOException.class);
            assertThat(server.lastFailure()).contains("administrator command");

            server.kill();

            assertThatThrownBy(() -> server.awaitSessions(SOON)).hasMessageContaining("may have been killed");
            server.startPrimary();
            assertThat(server.lastFailure()).isEmpty();
        }
    }

    /** A subscription would confirm rows to its publisher that the rewind then removes. */
    @Test
    void recoveryBeforeARewindStartsNoSubscriptions() throws IOException {
        try (var postgres = TestPostgres.start()) {
            postgres.server().kill();

            assertThatThrownBy(postgres.server()::rewind)
                    .as("there is no source")
                    .isInstanceOf(IOException.class);

            Path log = postgres.folder().resolve("log/postgresql.log");
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(log).content().contains("checkpoint starting: shutdown"));
            assertThat(log).content().doesNotContainPattern("(?s)automatic recovery.*logical replication");
        }
    }

    @Test
    void waitingCommitStaysInvisibleWhenOnlyTheMainProcessIsKilled() throws Exception {
        try (var postgres = TestPostgres.start()) {
            assertThat(TestPostgres.killPostmasterDuringCommit(postgres.server(), postgres.folder()))
                    .containsPattern("\\binvisible");
        }
    }

    @Test
    void killEndsTheProcessesOfAnEarlierRunOfTheNode() throws IOException {
        try (var postgres = TestPostgres.start()) {
            ProcessHandle main = TestPostgres.postmaster(postgres.folder());
            List<ProcessHandle> children = main.descendants().toList();

            try (PostgresServer later = postgres.successor(Map.of())) {
                later.kill();
            }

            assertThat(children).isNotEmpty();
            await().atMost(SOON)
                    .until(() -> !main.isAlive() && children.stream().noneMatch(ProcessHandle::isAlive));
        }
    }

    @Test
    void startsAlthoughAnotherProcessHasTheIdInTheLockOfItsSocket() throws IOException {
        try (var postgres = TestPostgres.start();
                var other = TestPostgres.start()) {
            postgres.server().kill();
            Files.copy(
                    socketLock(other),
                    socketLock(postgres),
                    StandardCopyOption.COPY_ATTRIBUTES,
                    StandardCopyOption.REPLACE_EXISTING);

            postgres.restart();

            assertThat(postgres.server().acceptsSessions()).isTrue();
        }
    }

    private static Path socketLock(TestPostgres postgres) {
        return Path.of(postgres.server().socketAddress().getPath() + ".lock");
    }

    @Test
    void controlFileTellsWhatPostgresTells() throws IOException {
        try (var postgres = TestPostgres.start()) {
            try (PostgresSession session = postgres.session()) {
                session.execute("CHECKPOINT");
                ControlFile control = postgres.server().files().control();
                assertThat(control.systemId() + " " + control.checkpoint() + " " + control.checkpointTimeline())
                        .isEqualTo(session.single(
                                "SELECT concat_ws(' ', system_identifier, checkpoint_lsn - '0/0'::pg_lsn, timeline_id)"
                                        + " FROM pg_control_system(), pg_control_checkpoint()"));
                assertThat(control.isInProduction()).isTrue();
                assertThat(control.version()).isEqualTo(TestPostgres.VERSION);
                assertThat(control.hasChecksums()).isTrue();
                assertThat("0:" + control.nextTransaction())
                        .isEqualTo(session.single("SELECT next_xid FROM pg_control_checkpoint()"));
                for (Map.Entry<String, Integer> limit : control.limits().entrySet()) {
                    assertThat(limit.getValue()).hasToString(session.single("SHOW " + limit.getKey()));
                }
            }
            assertThat(postgres.server().shutDown(SOON)).isTrue();
            assertThat(postgres.server().files().control().isInProduction()).isFalse();
            assertThat(postgres.server().files().isControlDamaged()).isFalse();
        }
    }

    @Test
    void logKeepsTheErrorsOfAutovacuum() throws IOException {
        try (var postgres = TestPostgres.start(Map.of("autovacuum_naptime", "1"))) {
            try (PostgresSession session = postgres.session()) {
                session.execute("""
                        CREATE TABLE item AS SELECT generate_series(0, 99) AS id;
                        CREATE STATISTICS inverse ON (1 / id) FROM item""");
            }

            Path log = postgres.folder().resolve("log/postgresql.log");
            await().atMost(SOON).untilAsserted(() -> assertThat(log).content().contains("ERROR:  division by zero"));
        }
    }

    @Test
    void logWithoutClientDataKeepsEventsAndDropsErrorsDetailsAndValues() throws IOException {
        var parameters = Map.of("log_min_duration_statement", "0", "log_parameter_max_length", "-1");
        try (var postgres = TestPostgres.start(parameters, false);
                PostgresSession own = postgres.session()) {
            own.execute("CREATE ROLE shop LOGIN");
            try (var client =
                    PostgresSession.open(postgres.server().socketAddress(), "shop", "postgres", Map.of(), SOON)) {
                client.execute("SET log_parameter_max_length_on_error = -1");
                assertThat(client.single("SELECT $1::text", "secret")).isEqualTo("secret");
                assertThatThrownBy(() -> client.execute("SELECT E'secret\\nsecret wraparound'::int"))
                        .isInstanceOf(PostgresError.class);
                assertThatThrownBy(() -> client.execute("DO $$ BEGIN RAISE 'secret' USING ERRCODE = 'XX000'; END $$"))
                        .isInstanceOf(PostgresError.class);
            }
            own.execute("CHECKPOINT");

            Path log = postgres.folder().resolve("log/postgresql.log");
            await().atMost(SOON).untilAsserted(() -> assertThat(log).content().contains("checkpoint complete"));
            assertThat(log).content().contains("SELECT $1::text").doesNotContain("secret");
        }
    }

    @Test
    void doesNotRunAsRoot(@TempDir Path closed) throws IOException {
        assumeThat(ProcessUser.self()).as("needs root").isZero();
        Path secret = Files.writeString(closed.resolve("secret"), "root's own");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));

        try (var postgres = TestPostgres.start();
                PostgresSession superuser = postgres.session()) {
            superuser.execute("CREATE TABLE stolen (line text)");
            assertThatThrownBy(() -> superuser.execute("COPY stolen FROM '" + secret + "'"))
                    .hasMessageContaining("Permission denied");
            superuser.execute(
                    "COPY stolen FROM PROGRAM 'id -u; id -G; grep -E \"^(CapPrm|NoNewPrivs)\" /proc/self/status; env' (DELIMITER '|')");
            assertThat(superuser.single("SELECT string_agg(line, '|') FROM stolen WHERE line !~ '='"))
                    .isEqualTo("65521|65521|CapPrm:\t0000000000000000|NoNewPrivs:\t1");
            assertThat(superuser.single("SELECT count(*) FROM stolen WHERE line ~ '^(HOME|JAVA_HOME|USER)='"))
                    .isEqualTo("0");
        }
    }

    @Test
    void socketFolderOfAnotherUserIsRefused(@TempDir Path folder) throws IOException {
        assumeThat(ProcessUser.self()).as("needs root to use another user").isZero();
        Path planted = Files.createDirectory(folder.resolve("planted"));
        Files.setAttribute(planted, "unix:uid", 12345);

        assertThatThrownBy(() -> Folders.createForSockets(planted, ProcessUser.DEDICATED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to user 12345");
    }

    @Test
    void onlyHarmlessParametersMayBeChosen() {
        assertThatThrownBy(() -> PostgresParameters.checked(Map.of("synchronous_standby_names", "")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("omnisql.postgres.parameters.synchronous_standby_names");
        assertThatThrownBy(() -> PostgresParameters.checked(Map.of("work_mem", "1MB'\nfsync = off")))
                .hasMessageContaining("one line");
        assertThat(PostgresParameters.checked(Map.of("work_mem", "8MB"))).containsEntry("work_mem", "8MB");
    }
}
