package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.execute;
import static io.omnisql.testkit.TestCluster.query;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Random;
import java.util.Set;

/** Each step commits what is prepared, perhaps under an earlier leader, and prepares a transaction with many subtransactions. */
final class TwoPhaseCommits implements Feature {
    private static final String PREPARED = "SELECT gid FROM pg_prepared_xacts WHERE gid LIKE 'order-%'";

    /** PostgreSQL's codes for a transaction whose earlier COMMIT PREPARED has ended meanwhile, or still runs. */
    private static final Set<String> ALREADY_COMMITTED = Set.of("42704", "55000");

    private final Ledger ledger = new Ledger();

    @Override
    public void start(TestCluster cluster) throws SQLException {
        cluster.execute("CREATE TABLE ordered (number bigint, changes int)");
    }

    @Override
    public void step(Clients clients, Random random) throws SQLException {
        try (Connection session = clients.connect()) {
            commitPrepared(session);
            String changes = "SAVEPOINT s; UPDATE ordered SET changes = changes + 1 WHERE number = %1$d;"
                    .repeat(random.nextBoolean() ? 1 : 70);
            ledger.write(number -> execute(
                    session,
                    "BEGIN",
                    "INSERT INTO ordered VALUES (" + number + ", 0)",
                    changes.formatted(number),
                    "PREPARE TRANSACTION 'order-" + number + "'"));
        }
    }

    private static void commitPrepared(Connection session) throws SQLException {
        for (String name : query(session, PREPARED)) {
            try {
                execute(session, "COMMIT PREPARED '" + name + "'");
            } catch (SQLException e) {
                if (!ALREADY_COMMITTED.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void settle(TestCluster cluster) throws SQLException {
        try (Connection session = cluster.leader().connect("leader")) {
            commitPrepared(session);
        }
    }

    @Override
    public void check(TestCluster cluster) throws SQLException {
        ledger.assertKept(
                "prepared transactions", cluster.query("SELECT number FROM ordered WHERE changes IN (1, 70)"));
    }
}
