package io.omnisql.node.replication.prewarm;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.omnisql.base.file.DurableFile;
import io.omnisql.postgres.server.PageCache;
import io.omnisql.postgres.server.Posix;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class PrewarmIT {
    private static final int PAGES = 500;

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster();

    @Test
    void followerCachesOnlyWhatTheLeaderHas() throws IOException, SQLException {
        TestNode leader = CLUSTER.leader();
        TestNode follower = CLUSTER.follower();
        String hot = createTable("hot");
        String cold = createTable("cold");
        for (TestNode node : List.of(leader, follower)) {
            await().atMost(TIMEOUT).until(() -> {
                node.executeInPostgres("CHECKPOINT");
                return node.postgresData().resolve(cold).toFile().length() >= PAGES * PageCache.BLOCK_BYTES;
            });
        }
        assumeFalse(
                Files.getFileStore(leader.postgresData()).type().equals("tmpfs"),
                "SKIPPED: the data are not on a disk");

        evict(leader, cold);
        evict(follower, cold);
        evict(follower, hot);

        await().atMost(TIMEOUT).until(() -> {
            // Some kernels drop pages that nobody reads, even while memory is free.
            byte[] _ = Files.readAllBytes(leader.postgresData().resolve(hot));
            return cached(follower, hot) >= PAGES;
        });
        assertThat(cached(follower, cold)).isLessThan(PAGES);
    }

    /** Returns its file. */
    private static String createTable(String name) throws SQLException {
        try (Connection session = CLUSTER.connect(CLUSTER.leader(), "leader")) {
            TestCluster.execute(
                    session,
                    "CREATE TABLE " + name + " (v char(500)) WITH (fillfactor = 10, autovacuum_enabled = off)",
                    "INSERT INTO " + name + " SELECT '' FROM generate_series(1, " + PAGES + ")");
            return TestCluster.query(session, "SELECT pg_relation_filepath('" + name + "')")
                    .getFirst();
        }
    }

    private static void evict(TestNode node, String file) throws IOException {
        DurableFile.force(node.postgresData().resolve(file));
        Posix.evict(node.postgresData().resolve(file));
    }

    private static int cached(TestNode node, String file) throws IOException {
        return PageCache.blocksOf(node.postgresData().resolve(file)).cardinality();
    }
}
