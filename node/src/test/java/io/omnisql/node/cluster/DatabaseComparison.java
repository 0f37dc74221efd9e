package io.omnisql.node.cluster;

import static io.omnisql.node.cluster.TestCluster.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** Compares all databases of the running nodes directly in their PostgreSQL: every row, also of the catalogs. */
final class DatabaseComparison {
    /** Covers writes of autovacuum between two dumps. */
    private static final Duration EQUAL_MAX = Duration.ofSeconds(40);

    /** Returns one query for each table. A standby cannot read unlogged and temporary tables. */
    private static final String TABLE_DIGESTS = """
            SELECT format('SELECT %L, count(*), sum(hashtextextended(t::text, 0)) FROM ONLY %s t', oid::regclass, oid::regclass)
            FROM pg_class WHERE relkind IN ('r', 'm') AND relpersistence = 'p' AND relispopulated ORDER BY oid""";

    /** Returns one query for each sequence, with a position that grows also if the sequence descends. */
    private static final String SEQUENCE_POSITIONS = """
            SELECT format('SELECT %L, last_value::numeric * %s FROM %s', oid::regclass, sign(seqincrement), oid::regclass)
            FROM pg_class JOIN pg_sequence ON seqrelid = oid WHERE relpersistence = 'p' AND NOT seqcycle""";

    /** Returns a query for the segment that ends at a position. */
    private static final String WAL_DIGEST = """
            SELECT format('SELECT md5(pg_read_binary_file(%L, 0, %s))', 'pg_wal/' || file_name, file_offset + 1)
            FROM pg_walfile_name_offset($1 - 1)""";

    private record Dump(List<String> tables, Map<String, Double> sequences) {}

    private DatabaseComparison() {}

    /** Waits until the standbys equal the primary. Their sequences may be ahead, because WAL reserves values. */
    static void assertEqual(TestCluster cluster) {
        Awaitility.await("equal databases")
                .atMost(EQUAL_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> compare(cluster));
    }

    private static void compare(TestCluster cluster) throws SQLException {
        TestNode leader = cluster.leader();
        Dump primary = dump(leader);
        for (TestNode node : cluster.running()) {
            if (node.id() == leader.id()) {
                continue;
            }
            assertEqualWal(leader, node);
            Dump standby = dump(node);
            assertThat(standby.tables()).as("node %d", node.id()).containsExactlyInAnyOrderElementsOf(primary.tables());
            primary.sequences()
                    .forEach((name, position) -> assertThat(standby.sequences().get(name))
                            .as("sequence %s at node %d", name, node.id())
                            .isGreaterThanOrEqualTo(position));
        }
    }

    /** Compares the standby's last WAL segment, as far as it has replayed it, byte for byte. */
    private static void assertEqualWal(TestNode primary, TestNode standby) throws SQLException {
        String replayed =
                standby.queryPostgres("SELECT pg_last_wal_replay_lsn()").getFirst();
        String digest = primary.queryPostgres(WAL_DIGEST.replace("$1", "pg_lsn '" + replayed + "'"))
                .getFirst();
        assertThat(standby.queryPostgres(digest))
                .as("node %d: %s", standby.id(), digest)
                .isEqualTo(primary.queryPostgres(digest));
    }

    private static Dump dump(TestNode node) throws SQLException {
        List<String> databases;
        try (Connection connection = node.connectToPostgres("postgres")) {
            databases = query(connection, "SELECT datname FROM pg_database WHERE NOT datistemplate AND datallowconn");
        }
        var dump = new Dump(new ArrayList<>(), new TreeMap<>());
        for (String database : databases) {
            try (Connection connection = node.connectToPostgres(database)) {
                for (String table : query(connection, String.join(" UNION ALL ", query(connection, TABLE_DIGESTS)))) {
                    dump.tables().add(database + "." + table);
                }
                for (String sequence : query(connection, SEQUENCE_POSITIONS)) {
                    String row = query(connection, sequence).getFirst();
                    int separator = row.lastIndexOf('|');
                    dump.sequences()
                            .put(
                                    database + "." + row.substring(0, separator),
                                    Double.valueOf(row.substring(separator + 1)));
                }
            }
        }
        return dump;
    }
}
