package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.omnisql.node.postgres.guard.UnloggedRelations.Failure;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnloggedRelationsTest {
    private static final CompletableFuture<Void> QUIET = CompletableFuture.allOf();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String UNLOGGED =
            "SELECT count(*) FROM pg_class WHERE relpersistence = 'u' AND relkind <> 'p'";

    @AutoClose
    static TestPostgres postgres;

    @AutoClose
    static PostgresSession session;

    static UnloggedRelations relations;

    @BeforeAll
    static void start() throws IOException {
        postgres = TestPostgres.start();
        session = postgres.session();
        relations = new UnloggedRelations(postgres.server().queries());
        session.execute("CREATE ROLE tenant");
    }

    @BeforeEach
    void becomeTenant() throws IOException {
        session.execute("CREATE SCHEMA own AUTHORIZATION tenant; SET ROLE tenant; SET search_path = own");
    }

    @AfterEach
    void dropObjects() throws IOException {
        session.execute("RESET ROLE; DROP SCHEMA own CASCADE");
    }

    private List<Failure> log(BetweenTransactions.Clients clients) throws IOException {
        return relations.log(relations.databases(), new BetweenTransactions(relations.queries(), clients));
    }

    private List<Failure> log() throws IOException {
        return log(_ -> QUIET);
    }

    @Test
    void everyKindBecomesLoggedWithItsRowsAndNoClientsCodeRunsAsSuperuser() throws IOException {
        session.execute("""
                CREATE FUNCTION guarded(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS
                  $$BEGIN IF current_user <> 'tenant' THEN RAISE 'runs as %', current_user; END IF; RETURN $1; END$$;
                CREATE UNLOGGED TABLE child (id int CHECK (guarded(1) = 1), doubled int GENERATED ALWAYS AS (guarded(2) * id) STORED);
                CREATE UNLOGGED TABLE parent (id serial PRIMARY KEY, up int REFERENCES parent);
                ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES parent;
                CREATE INDEX ON child ((guarded(id) + guarded(1))) WHERE id > guarded(0);
                INSERT INTO parent SELECT FROM generate_series(1, 1000);
                INSERT INTO child VALUES (1);
                CREATE TABLE whole (id int) PARTITION BY LIST ((id + guarded(1)));
                CREATE UNLOGGED TABLE "a part" PARTITION OF whole DEFAULT;
                CREATE UNLOGGED SEQUENCE ticket;
                SELECT nextval('ticket')""");

        assertThat(log()).isEmpty();

        assertThat(session.single(UNLOGGED)).isEqualTo("0");
        assertThat(session.single("SELECT (count(*), nextval('ticket'), nextval('parent_id_seq')) FROM parent"))
                .isEqualTo("(1000,2,1001)");
    }

    @Test
    void valuesThatAreDrawnAfterwardsDoNotRepeatAfterACrash() throws IOException {
        String draw = "SELECT least(nextval('own.ticket'), nextval('own.t_id_seq'))";
        session.execute("CREATE UNLOGGED SEQUENCE ticket; CREATE UNLOGGED TABLE t (id serial); " + draw);
        assertThat(log()).isEmpty();
        session.execute("CREATE TABLE drawn AS " + draw);

        session.close();
        postgres.restart();
        session = postgres.session();

        assertThat(Integer.parseInt(session.single(draw))).isGreaterThan(2);
    }

    @Test
    void clientsPauseAtTheBeginningAndAtTheCommitAndThenGoOn() throws IOException {
        session.execute("CREATE UNLOGGED TABLE t ()");
        List<CompletionStage<Void>> pauses = new ArrayList<>();

        List<Failure> failures = log(end -> {
            pauses.add(end);
            return pauses.size() == 1 ? QUIET : new CompletableFuture<>();
        });

        assertThat(failures).extracting(Failure::needsPerson).containsExactly(false);
        assertThat(session.single(UNLOGGED))
                .as("a transaction was open at the commit")
                .isEqualTo("1");
        assertThat(pauses).hasSize(2).allMatch(end -> end.toCompletableFuture().isDone());
    }

    @Test
    void cycleOfForeignKeysNeedsAPersonAndKeepsNoOtherTableUnlogged() throws IOException {
        session.execute("""
                CREATE UNLOGGED TABLE hen (id int UNIQUE);
                CREATE UNLOGGED TABLE egg (id int UNIQUE REFERENCES hen (id));
                ALTER TABLE hen ADD FOREIGN KEY (id) REFERENCES egg (id);
                CREATE UNLOGGED TABLE other ()""");

        assertThat(log()).extracting(Failure::needsPerson).containsExactly(true);
        assertThat(session.single("SELECT relpersistence FROM pg_class WHERE relname = 'other'"))
                .isEqualTo("p");
    }

    @Test
    void tableOfAPreparedTransactionNeedsAPerson() throws IOException {
        session.execute("BEGIN; CREATE UNLOGGED TABLE hidden (); PREPARE TRANSACTION 'open'");
        List<Failure> failures = log();
        session.execute("COMMIT PREPARED 'open'");

        assertThat(failures).extracting(Failure::needsPerson).containsExactly(true);
        assertThat(log()).isEmpty();
    }

    @Test
    void stoppingPrimaryEndsTheTransactionThatLocksATableInAnyDatabase() throws IOException {
        session.execute("RESET ROLE");
        session.execute("CREATE DATABASE other");
        try (JdbcSession client = relations.queries().open("other", TIMEOUT)) {
            client.execute("SET synchronous_commit = local");
            client.execute("CREATE UNLOGGED TABLE public.t AS SELECT 1");
            client.execute("BEGIN");
            client.execute("LOCK public.t");
            assertThat(log()).extracting(Failure::needsPerson).containsExactly(false);

            assertThat(relations.log(relations.databases(), UnloggedRelations.withoutClients(TIMEOUT)))
                    .isEmpty();
            assertThatIOException().isThrownBy(() -> client.execute("COMMIT"));
        }
        assertThat(relations.databases()).isEmpty();
    }
}
