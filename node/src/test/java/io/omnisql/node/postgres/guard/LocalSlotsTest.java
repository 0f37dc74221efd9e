package io.omnisql.node.postgres.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalSlotsTest {
    private static final String SLOTS =
            "SELECT string_agg(slot_name, ',' ORDER BY slot_name) FROM pg_replication_slots";

    @AutoClose
    static TestPostgres postgres;

    @AutoClose
    static PostgresSession session;

    private LocalSlots slots;

    @BeforeAll
    static void start() throws IOException {
        postgres = TestPostgres.start(Map.of("wal_level", "logical"));
        session = postgres.session();
    }

    @BeforeEach
    void watch() {
        slots = new LocalSlots(postgres.server().queries());
    }

    @AfterEach
    void dropSlots() throws IOException {
        session.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    }

    private void request(String call) throws IOException {
        long startNanos = System.nanoTime();
        session.execute("SELECT " + call);
        slots.refuseNew(startNanos);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_create_physical_replication_slot('new')",
                "pg_copy_physical_replication_slot('physical', 'new', false)",
                "pg_create_logical_replication_slot('new', 'pgoutput', twophase => true)"
            })
    void onlyASlotThatNoLaterLeaderWouldHaveIsRefused(String call) throws IOException {
        slots.refresh();
        request("pg_create_physical_replication_slot('physical', true, true)");
        request("pg_create_logical_replication_slot('prepared', 'pgoutput', true, true)");
        request("pg_copy_logical_replication_slot('prepared', 'logical', false)");

        assertThatThrownBy(() -> request(call)).hasMessageStartingWith("0A000");

        assertThat(session.single(SLOTS)).isEqualTo("logical,physical,prepared");
        assertThat(slots.obstacle()).isEmpty();
    }

    @Test
    void slotThatMayHaveAConsumerStaysAndPreventsHandovers() throws IOException {
        session.execute("SELECT pg_create_physical_replication_slot('inherited')");
        request("1");
        session.execute("SELECT pg_create_physical_replication_slot('of_unread_code')");
        slots.refresh();
        request("1");

        assertThat(session.single(SLOTS)).isEqualTo("inherited,of_unread_code");
        assertThat(slots.obstacle()).get().asString().contains("inherited");
        assertThat(slots.warnings()).hasSize(1);

        request("pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        assertThat(slots.obstacle()).isEmpty();
    }
}
