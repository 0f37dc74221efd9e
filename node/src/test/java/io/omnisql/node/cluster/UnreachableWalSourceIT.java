package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The socket from which a standby gets its WAL is gone, as after a cleanup of temporary files. */
@Tag("long")
class UnreachableWalSourceIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final String PROBLEM = "PostgreSQL cannot reach its WAL source";

    private final TestNode follower = CLUSTER.follower();

    @AfterEach
    void restartEndsTheProblem() {
        follower.stop();
        CLUSTER.cluster().recover();
    }

    @Test
    void standbyThatStartsWithoutItsSourceNamesTheProblem() throws IOException, SQLException {
        Path socket = sourceSocket();
        follower.stop();
        // PostgreSQL reads this file when it starts. As a pipe it holds PostgreSQL back until the socket is deleted.
        Path pipe = follower.postgresData().resolve("pg_ident.conf");
        Path saved = Files.move(pipe, follower.folder().resolve("pg_ident.conf"));
        try {
            run("mkfifo", "-m", "644", pipe.toString());
            follower.start();
            run("sh", "-c", "rm \"$0\" 3>\"$1\"", socket.toString(), pipe.toString());
        } finally {
            Files.deleteIfExists(pipe);
            Files.move(saved, pipe);
        }

        awaitProblem();
        assertThat(follower.status("activity")).isEqualTo("starting");
    }

    @Test
    void runningStandbyThatLosesItsSourceNamesTheProblem() throws IOException, SQLException {
        String streaming = "SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming'";
        String receiver = await().atMost(TestCluster.TIMEOUT)
                .until(() -> follower.queryPostgres(streaming), pids -> !pids.isEmpty())
                .getFirst();
        Files.delete(sourceSocket());
        // pg_terminate_backend does not signal auxiliary processes.
        assertThat(ProcessHandle.of(Long.parseLong(receiver)).orElseThrow().destroy())
                .isTrue();

        awaitProblem();
    }

    private void awaitProblem() {
        await().atMost(TestCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(follower.status("problem")).isEqualTo(PROBLEM));
        assertThat(follower.get("/q/health/ready")).contains(PROBLEM);
        assertThat(follower.isReady()).isFalse();
    }

    private Path sourceSocket() throws SQLException {
        String folder = follower.queryPostgres("SHOW unix_socket_directories").getFirst();
        return Path.of(folder.replace("\"", ""), ".s.PGSQL." + PostgresServer.SOURCE_PORT);
    }

    private void run(String... command) {
        Program.Result result = Program.run(Path.of("/"), TestCluster.TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
