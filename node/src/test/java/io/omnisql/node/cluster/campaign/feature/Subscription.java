package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.PlainPostgres;
import io.omnisql.testkit.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The cluster subscribes to a plain PostgreSQL, and must end with each of its rows once. */
final class Subscription implements Feature {
    private static final String TABLE = "CREATE TABLE subscribed (number bigint)";

    private final Ledger ledger = new Ledger();
    private @Nullable PlainPostgres publisher;

    @Override
    public void start(TestCluster cluster) throws IOException, SQLException {
        publisher = new PlainPostgres();
        publisher.execute(TABLE);
        publisher.execute("CREATE PUBLICATION numbers FOR TABLE subscribed");
        try (Connection superuser = publisher.connectAsSuperuser(TestCluster.DATABASE)) {
            execute(superuser, "ALTER ROLE " + TestCluster.ROLE + " REPLICATION");
        }
        cluster.leader().executeInPostgres("GRANT pg_create_subscription TO " + TestCluster.ROLE);
        cluster.execute(TABLE, "CREATE SUBSCRIPTION numbers CONNECTION '" + publisher.url() + "' PUBLICATION numbers");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        ledger.write(number -> requireNonNull(publisher).execute("INSERT INTO subscribed VALUES (" + number + ")"));
    }

    @Override
    public void settle(TestCluster cluster) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(SQLException.class).untilAsserted(() -> check(cluster));
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        ledger.assertKept("rows of the subscription", cluster.query("TABLE subscribed"));
    }

    @Override
    public void close() throws IOException {
        if (publisher != null) {
            publisher.close();
        }
    }
}
