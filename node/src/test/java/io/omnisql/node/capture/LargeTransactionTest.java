package io.omnisql.node.capture;

import static io.omnisql.node.capture.CapturedDatabase.describeAll;
import static io.omnisql.node.capture.CapturedDatabase.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.pgclient.PostgresSession;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule R12: transactions whose changes do not fit in memory. */
class LargeTransactionTest {
    private static final int KILOBYTE = 1 << 10;

    private CapturedDatabase database;

    @BeforeEach
    void start() throws IOException {
        database = new CapturedDatabase(new ChangeStream.Limits(200 * KILOBYTE, 200 * KILOBYTE, 1_000 * KILOBYTE));
        database.execute("CREATE TABLE t (id int PRIMARY KEY, v text)");
    }

    @AfterEach
    void stop() {
        database.close();
    }

    @Test
    void storedChangesAreInOrderWithoutRolledBackSavepoints() throws Exception {
        try (PostgresSession session = database.client()) {
            session.execute("BEGIN");
            insert(session, 1, 20_000);
            session.execute("SAVEPOINT a");
            insert(session, 20_001, 50_000);
            session.execute("SAVEPOINT b; DELETE FROM t WHERE id < 10000; RELEASE b; ROLLBACK TO a");
            insert(session, 20_001, 30_000);
            session.execute("CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)");

            CapturedTransaction captured = get(database.capture(session));

            assertThat(captured.stored()).isNotNull();
            assertThat(captured.stored().hasDdl()).isFalse(); // The DDL statement was not captured.
            List<String> rows = IntStream.rangeClosed(1, 30_000)
                    .mapToObj(id -> "+t(" + id + ",v" + id + ")")
                    .toList();
            assertThat(describeAll(captured))
                    .isEqualTo(
                            Stream.concat(rows.stream(), Stream.of("+late(1)")).toList());
            session.execute("COMMIT");
        }
        assertThat(database.folder.bytes()).isZero();
    }

    private static void insert(PostgresSession session, int from, int until) throws IOException {
        session.execute("INSERT INTO t SELECT n, 'v' || n FROM generate_series(" + from + ", " + until + ") n");
    }

    @Test
    void storedChangesAreDeletedAfterARollbackOrABrokenStream() throws Exception {
        try (PostgresSession first = database.client();
                PostgresSession second = database.client()) {
            first.execute("BEGIN");
            insert(first, 1, 20_000);
            CapturedDatabase.await(() -> database.folder.bytes() > 0);
            first.execute("ROLLBACK");
            CapturedDatabase.await(() -> database.folder.bytes() == 0);

            second.execute("BEGIN");
            insert(second, 1, 20_000);
            CapturedDatabase.await(() -> database.folder.bytes() > 0);
            database.endWalSenders();
            CapturedDatabase.await(() -> database.folder.bytes() == 0);
        }
    }

    @Test
    void thousandsOfExceptionBlocksInOneTransactionAreCaptured() throws Exception {
        List<String> changes = database.changesOf("""
                DO $$ BEGIN
                    FOR n IN 1..5000 LOOP
                        BEGIN
                            INSERT INTO t VALUES (n, 'kept');
                            INSERT INTO t VALUES (n % 2, 'second');
                        EXCEPTION WHEN unique_violation THEN
                            INSERT INTO t VALUES (-n, 'caught');
                        END;
                    END LOOP;
                END $$""");

        assertThat(changes).hasSize(5002).contains("+t(-5000,caught)").doesNotContain("+t(5000,kept)");
    }
}
