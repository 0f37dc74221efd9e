package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SequenceValuesTest {
    @Test
    void walHasTheExactValueOfEachSequenceThatNoTransactionUses() throws IOException {
        try (var postgres = TestPostgres.start()) {
            try (PostgresSession session = postgres.session()) {
                session.execute(
                        "SET search_path = public; CREATE SEQUENCE held; CREATE SEQUENCE used; CREATE SEQUENCE unused");
                session.execute("SELECT nextval('used')");
                session.execute("BEGIN; SELECT nextval('held'); PREPARE TRANSACTION 'open'");

                await().atMost(Duration.ofMinutes(1))
                        .until(
                                () -> { // A busy machine can make a step give up.
                                    SequenceValues.find(postgres.server().queries())
                                            .log();
                                    return "0".equals(session.single("SELECT log_cnt FROM used"));
                                });
                session.execute("COMMIT PREPARED 'open'"); // Flushes the WAL.
            }
            postgres.restart();

            try (PostgresSession session = postgres.session()) {
                assertThat(session.single(
                                "SELECT (nextval('public.held'), nextval('public.used'), nextval('public.unused'))"))
                        .isEqualTo("(34,2,1)");
            }
        }
    }
}
