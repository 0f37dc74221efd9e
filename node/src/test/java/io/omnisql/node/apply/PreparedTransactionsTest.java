package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.postgres.TestPostgres;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class PreparedTransactionsTest {
    /** Rule R17: PostgreSQL keeps a prepared transaction and its locks after a crash. */
    @Test
    void ledgerResolvesPreparedTransactionsAfterACrash() throws Exception {
        try (var node = AppliedNode.start()) {
            try (PostgresSession client = node.session("app", Map.of())) {
                for (int i = 1; i <= 2; i++) {
                    client.execute("BEGIN");
                    client.execute("INSERT INTO t VALUES (" + i + ", 'a')");
                    client.execute("PREPARE TRANSACTION 'omnisql_" + i + "'");
                }
            }
            node.value("INSERT INTO omnisql.committing VALUES ('omnisql_2') RETURNING name");

            DatabaseBootstrap.prepare(node.postgres.instance());
            node.restart();
            node.apply(Commands.id(1).sql("INSERT INTO t VALUES (1, 'b')"));

            assertThat(node.value("SELECT string_agg(k || v, ',' ORDER BY k) FROM t"))
                    .isEqualTo("1b,2a");
            assertThat(node.value("SELECT count(*) FROM pg_prepared_xact()")).isEqualTo("0");
        }
    }

    @Test
    void preparedTransactionsEndInANewSessionAfterACrash() throws Exception {
        try (var postgres = TestPostgres.start(Map.of());
                var prepared = new PostgresPreparedTransactions(postgres.instance())) {
            DatabaseBootstrap.prepare(postgres.instance());
            for (String name : List.of("omnisql_1", "omnisql_2")) {
                try (PostgresSession session = postgres.session(DatabaseBootstrap.DATABASE)) {
                    session.execute("BEGIN; CREATE TABLE t (); PREPARE TRANSACTION '" + name + "'");
                }
                prepared.get(name)
                        .abort(SqlError.of("40001", "the transaction was rolled back"))
                        .toCompletableFuture()
                        .get();

                long killed = postgres.instance().pid();
                postgres.kill();
                Awaitility.await().until(() -> postgres.instance().pid() != killed);
                postgres.instance().awaitReady(Duration.ofMinutes(1));
            }
        }
    }
}
