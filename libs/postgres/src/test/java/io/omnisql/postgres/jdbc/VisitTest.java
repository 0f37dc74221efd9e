package io.omnisql.postgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owner of a database does not notice the node's sessions in it. */
@Timeout(120)
class VisitTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String FORCED_DROP = "DROP DATABASE shop WITH (FORCE)";

    @AutoClose
    static TestPostgres postgres;

    @AutoClose
    static PostgresSession owner;

    static QueryPool pool;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start();
        pool = postgres.server().queries();
        owner = postgres.session();
        owner.execute("CREATE ROLE tenant CREATEDB; SET ROLE tenant");
        owner.execute("CREATE DATABASE kept");
    }

    @BeforeEach
    void createDatabase() throws IOException {
        owner.execute("DROP DATABASE IF EXISTS shop");
        owner.execute("DROP DATABASE IF EXISTS other");
        owner.execute("CREATE DATABASE shop");
    }

    @AfterEach
    void noTransactionIsLeft() throws IOException {
        assertThat(count("pg_stat_activity WHERE state ~ 'in transaction'")).isZero();
    }

    private static int count(String rows) throws IOException {
        return pool.single("SELECT count(*) FROM " + rows, row -> row.getInt(1));
    }

    private static FutureTask<Boolean> start(Callable<Boolean> work) {
        var task = new FutureTask<>(work);
        Thread.startVirtualThread(task);
        return task;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FORCED_DROP,
                "DROP DATABASE shop",
                "ALTER DATABASE shop RENAME TO other",
                "CREATE DATABASE other TEMPLATE shop"
            })
    void longVisitGivesWayOnlyInThatDatabase(String statement) throws IOException {
        try (JdbcSession inTheWay = pool.open("shop", SOON);
                JdbcSession elsewhere = pool.open("kept", SOON)) {
            owner.execute(statement);

            assertThatIOException().isThrownBy(() -> inTheWay.execute("SELECT"));
            elsewhere.execute("SELECT");
        }
    }

    @Test
    void loginThatQueuesBehindTheDropDoesNotDeadlock() throws Exception {
        try (Visit visit = pool.visit("shop")) {
            FutureTask<Boolean> drop = start(() -> owner.rows(FORCED_DROP).isEmpty());
            await().atMost(SOON).until(() -> drop.isDone() || count("pg_locks WHERE NOT granted") > 0);

            assertThatIOException().isThrownBy(() -> postgres.server().session("shop", SOON));

            assertThat(drop.get()).isTrue();
            assertThatIOException().isThrownBy(() -> visit.entered(1)).withMessageStartingWith("55006");
        }
    }

    @Test
    void forcedDropMeetsNoSessionThatLogsInOrExits() throws Exception {
        var isOver = new AtomicBoolean();
        FutureTask<Boolean> visits = start(() -> {
            boolean hasVisited = false;
            while (!isOver.get() || !hasVisited) {
                hasVisited |= visitsBriefly();
            }
            return hasVisited;
        });
        try {
            for (int round = 0; round < 5; round++) {
                await().atMost(SOON).until(() -> count("pg_stat_activity WHERE datname = 'shop'") > 0);
                owner.execute(FORCED_DROP);
                owner.execute("CREATE DATABASE shop");
            }
        } finally {
            isOver.set(true);
        }
        assertThat(visits.get()).isTrue();
    }

    private static boolean visitsBriefly() {
        try (JdbcSession session = pool.open("shop", SOON)) {
            session.execute("SELECT");
            return true;
        } catch (IOException dropped) {
            return false;
        }
    }

    @Test
    void lockHoldsNoRowsBackAndItsLostSessionFailsNoVisit() throws IOException {
        try (JdbcSession session = pool.open("shop", SOON)) {
            String holder = "pg_stat_activity WHERE state = 'idle in transaction'";
            assertThat(count(holder + " AND backend_xmin IS NULL AND backend_xid IS NULL"))
                    .isOne();
            pool.execute("SELECT pg_terminate_backend(pid, 30000) FROM " + holder);
            session.execute("SELECT");
        }
        assertThat(visitsBriefly()).isTrue();
    }
}
