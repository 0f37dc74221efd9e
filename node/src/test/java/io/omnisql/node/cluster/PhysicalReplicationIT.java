package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Program;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PostgreSQL's own tools copy a cluster through its nodes. */
@Tag("long")
class PhysicalReplicationIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    private static final String COPY_AND_START = """
            pg_basebackup -d "$URI" -D copy --checkpoint=fast --no-sync
            pg_verifybackup --quiet copy
            printf '%s\\n' "listen_addresses = ''" "unix_socket_directories = '$PWD'" 'fsync = off' >copy/postgresql.conf
            trap 'pg_ctl -s -D copy -m immediate stop' EXIT
            pg_ctl -s -D copy -l log start
            psql -XAt -h "$PWD" -U omnisql_system -c 'SELECT count(*) FROM copied' "$DATABASE"
            """;

    @TempDir
    Path folder;

    @BeforeAll
    static void allowReplication() throws SQLException {
        Administration.accepted(CLUSTER.leader()
                .order("/admin/v1/roles", "{\"name\":\"" + CLUSTER.role() + "\",\"replication\":true}"));
        try (Connection session = CLUSTER.connect(CLUSTER.leader())) {
            TestCluster.execute(session, "CREATE TABLE copied AS SELECT generate_series(1, 1000)");
        }
    }

    private Program.Result run(TestNode node, String script) {
        return PostgresTools.run(folder, Map.of("URI", CLUSTER.uri(node), "DATABASE", CLUSTER.database()), script);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pgBasebackupCopiesTheClusterThroughAnyMember(boolean atLeader) {
        Program.Result result = run(atLeader ? CLUSTER.leader() : CLUSTER.follower(), COPY_AND_START);

        assertThat(result).isEqualTo(new Program.Result(0, "1000\n"));
    }

    @Test
    void streamCannotPassAsTheSynchronousStandby() {
        Program.Result result =
                run(CLUSTER.follower(), "pg_receivewal --no-loop -D . -d \"$URI?application_name=omnisql_log\"");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("could not send replication command \"START_REPLICATION\"");
    }
}
