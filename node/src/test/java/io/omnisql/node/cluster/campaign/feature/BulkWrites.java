package io.omnisql.node.cluster.campaign.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Statements that write whole pages, create and truncate files, and make the log long enough to be trimmed. */
final class BulkWrites implements Feature {
    private static final List<String> STATEMENTS = List.of(
            "INSERT INTO bulk SELECT n, repeat(md5(random()::text), 8) FROM generate_series(1, 5000) n ON CONFLICT (id) DO UPDATE SET text = excluded.text",
            "DELETE FROM bulk WHERE id > 5000 * random()",
            "VACUUM bulk",
            "REINDEX TABLE bulk",
            "VACUUM FULL bulk");

    private final AtomicInteger done = new AtomicInteger();

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE bulk (id int PRIMARY KEY, text text, UNIQUE (text, id))");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        clients.run(STATEMENTS.get(done.get() % STATEMENTS.size()));
        done.incrementAndGet();
    }

    @Override
    public void check(TestCluster cluster) {
        assertThat(done).as("bulk writes").hasPositiveValue();
    }
}
