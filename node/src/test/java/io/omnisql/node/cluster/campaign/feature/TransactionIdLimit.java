package io.omnisql.node.cluster.campaign.feature;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static io.omnisql.testkit.TestCluster.execute;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;

/** A cluster that begins shortly before the limit at which PostgreSQL assigns no more transaction ids. One table holds the limit in place. */
public final class TransactionIdLimit implements Feature {
    /** More than the load of a run takes. */
    private static final int IDS_LEFT = 400_000;

    /** PostgreSQL stops three million ids before the oldest id, here one of initdb, would lie in the future. */
    private static final int FIRST_ID = Integer.MAX_VALUE - 3_000_000 - IDS_LEFT;

    /**
     * Lines of a shell script that follow initdb, with its folder of programs in $real and the data in the working folder. Vacuum does not
     * advance the limit while a table claims a frozen id in the future, and only a VACUUM of that table corrects the claim.
     */
    public static final String AFTER_INITDB = """
            umask 077
            alone() { echo "$2" | "$real/postgres" --single -D /proc/self/cwd "$1" >/dev/null; }
            alone postgres 'CREATE TABLE public.holder (); ALTER TABLE public.holder SET (autovacuum_enabled = off)'
            for database in postgres template0 template1; do alone $database 'VACUUM FREEZE'; done
            alone postgres "UPDATE pg_class SET relfrozenxid = '%d' WHERE relname = 'holder'"
            truncate --size=256K pg_xact/%04X
            "$real/pg_resetwal" --next-transaction-id=%d --oldest-transaction-id=3 /proc/self/cwd
            for database in template0 template1; do alone $database 'VACUUM FREEZE'; done
            """.formatted(FIRST_ID + 2 * IDS_LEFT, FIRST_ID >> 20, FIRST_ID);

    private static final String LIMIT_EXCEEDED = "54000";

    /** Takes all ids that are left. */
    public static void reach(TestCluster cluster) throws SQLException {
        try (Connection session = cluster.leader().connectToPostgres()) {
            execute(session, "SET client_min_messages = error", "SET log_min_messages = fatal");
            String loop = "DO $$ BEGIN FOR i IN 1.." + 2 * IDS_LEFT
                    + " LOOP PERFORM pg_current_xact_id(); ROLLBACK; END LOOP; END $$";
            assertThatThrownBy(() -> execute(session, loop)).hasFieldOrPropertyWithValue("SQLState", LIMIT_EXCEEDED);
        }
    }

    /** Applies PostgreSQL's remedy, and waits until a client can write. */
    public static void release(TestCluster cluster) {
        await("a write after VACUUM")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .untilAsserted(() -> {
                    try (Connection session = cluster.leader().connectToPostgres("postgres")) {
                        execute(session, "VACUUM");
                    }
                    cluster.execute("CREATE TABLE IF NOT EXISTS after_the_limit ()");
                });
    }
}
