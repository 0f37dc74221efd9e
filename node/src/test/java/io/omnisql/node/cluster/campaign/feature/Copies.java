package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.Names;
import io.omnisql.testkit.PostgresPrograms;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.sql.SQLException;

/** Checks copies of the database directly in their PostgreSQL. */
public final class Copies {
    /** Returns one query for each table of the clients. */
    private static final String TABLE_DIGESTS = """
            SELECT format('SELECT %1$L, count(*), sum(hashtextextended(t::text, 0)) FROM %1$s t', relid::regclass)
            FROM pg_stat_user_tables WHERE schemaname = 'public'""";

    private Copies() {}

    /** Compares the tables of the first database. */
    static void assertSameRows(TestNode original, TestNode copy) throws SQLException {
        String digests = String.join(" UNION ALL ", original.queryPostgres(TABLE_DIGESTS));
        assertThat(copy.queryPostgres(digests)).containsExactlyInAnyOrderElementsOf(original.queryPostgres(digests));
    }

    /** Runs pg_amcheck on the first database of each node. */
    public static void assertUndamaged(TestCluster cluster) throws SQLException {
        cluster.leader().executeInPostgres("CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA public");
        cluster.awaitReady();
        for (TestNode node : cluster.running()) {
            Program.Result result = Program.run(
                    node.postgresData(),
                    TIMEOUT,
                    "bash",
                    "-euc",
                    "\"$0\" --heapallindexed -h \"$(sed -n 5p postmaster.pid)\" -U $1 $2",
                    PostgresPrograms.path("pg_amcheck"),
                    Names.SUPERUSER,
                    Names.DATABASE);
            assertThat(result).as("pg_amcheck at node %d", node.id()).isEqualTo(new Program.Result(0, ""));
        }
    }
}
