package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.NearWraparound;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GuardsTest {
    private static final String SLOTS =
            "SELECT string_agg(slot_name, ',' ORDER BY slot_name) FROM pg_replication_slots";

    @Test
    void slotOfAClientIsDroppedWhenItKeepsTooMuchAndThatOfTheNodeStays() throws IOException {
        try (var postgres = TestPostgres.start(Map.of("max_slot_wal_keep_size", "1MB"));
                PostgresSession session = postgres.session()) {
            var guard = new SlotGuard(postgres.server());
            session.execute("CHECKPOINT");
            session.execute(
                    "SELECT pg_create_physical_replication_slot(name, true) FROM unnest('{forgotten,omnisql_log}'::name[]) name");
            guard.run();
            assertThat(session.single(SLOTS)).isEqualTo("forgotten,omnisql_log");

            session.execute("SELECT pg_logical_emit_message(false, 'test', repeat('x', 2000000))");
            session.execute("CHECKPOINT");
            guard.run();

            assertThat(session.single(SLOTS)).isEqualTo("omnisql_log");
            assertThat(session.single("SHOW max_slot_wal_keep_size")).isEqualTo("-1");
        }
    }

    @Test
    void newPrimaryDisablesOnlyTheSubscriptionsWhoseCommitsDidNotWait() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            subscribe(postgres, session, "careful", "on");
            subscribe(postgres, session, "hasty", "local");

            new SubscriptionGuard(postgres.server()).disableUnsecured();

            assertThat(session.single("SELECT subname FROM pg_subscription WHERE subenabled"))
                    .isEqualTo("careful");
        }
    }

    @Test
    void subscriptionThatANewPrimaryCannotDisableIsDisabledLater() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            subscribe(postgres, session, "hasty", "local");
            NearWraparound.reach(postgres);
            var guard = new SubscriptionGuard(postgres.server());
            assertThatThrownBy(guard::disableUnsecured).hasMessageStartingWith("54000");
            guard.secure();
            assertThat(guard.warnings()).extracting(Warning::kind).containsExactly("subscription_not_secured");

            NearWraparound.lift(postgres);
            subscribe(postgres, session, "later", "local");
            // No log acknowledges the commits of the guard.
            postgres.server().reload(Map.of("synchronous_standby_names", ""), Duration.ofMinutes(1));
            guard.secure();

            assertThat(session.single("SELECT subname FROM pg_subscription WHERE subenabled"))
                    .isEqualTo("later");
            assertThat(session.single("SELECT bool_and(subsynccommit = 'on') FROM pg_subscription"))
                    .isEqualTo("t");
            assertThat(guard.warnings()).isEmpty();
        }
    }

    @Test
    void errorsOfASubscriptionReachTheLog() throws IOException {
        try (var postgres = TestPostgres.start();
                PostgresSession session = postgres.session()) {
            subscribe(postgres, session, "broken", "on");

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(Files.readString(postgres.folder().resolve("log/postgresql.log")))
                                    .containsPattern("ERROR: .*could not connect to the publisher")
                                    .doesNotContain("<logical"));
        }
    }

    /** The publisher is a folder of the test without a socket. */
    private static void subscribe(TestPostgres postgres, PostgresSession session, String name, String commit)
            throws IOException {
        session.execute(
                "CREATE SUBSCRIPTION %s CONNECTION 'host=%s' PUBLICATION p WITH (connect = false, synchronous_commit = %s)"
                        .formatted(name, postgres.folder(), commit));
        session.execute("ALTER SUBSCRIPTION " + name + " ENABLE");
    }

    @Test
    void slotOfASnapshotStaysOnAStandbyAndAboveTheLimitOfClients() throws IOException {
        try (TestPostgres postgres = TestPostgres.start(Map.of("max_slot_wal_keep_size", "0"))) {
            PostgresServer server = postgres.server();
            assertOnlyTheSlotInUseStays(postgres);

            assertThat(server.shutDown(Duration.ofMinutes(1))).isTrue();
            server.kill();
            server.startStandby();
            server.awaitSessions(Duration.ofMinutes(1));
            assertOnlyTheSlotInUseStays(postgres);
        }
    }

    private static void assertOnlyTheSlotInUseStays(TestPostgres postgres) throws IOException {
        try (PostgresSession session = postgres.session();
                PostgresSession snapshot = postgres.server().replicationSession("test", Duration.ofMinutes(1))) {
            snapshot.execute("CREATE_REPLICATION_SLOT snapshot_1 TEMPORARY PHYSICAL (RESERVE_WAL)");
            session.execute("SELECT pg_create_physical_replication_slot('snapshot_2', true)");

            new SlotGuard(postgres.server()).run();

            assertThat(session.single(SLOTS)).isEqualTo("snapshot_1");
        }
    }
}
