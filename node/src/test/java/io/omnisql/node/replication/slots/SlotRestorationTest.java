package io.omnisql.node.replication.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The anchor is followed by three commits with one message each. A consumer gets those that it has not confirmed, or an error. */
class SlotRestorationTest {
    @AutoClose
    static TestPostgres postgres;

    /** The position of the anchor, and those after each commit. */
    private static final long[] POSITIONS = new long[4];

    private static SlotRestoration restoration;

    @BeforeAll
    static void startPostgres() throws IOException {
        postgres = TestPostgres.start(Map.of("wal_level", "logical"));
        restoration = new SlotRestoration(postgres.server(), () -> false);
        var anchor = new Anchor(postgres.server().queries());
        anchor.create();
        POSITIONS[0] = anchor.position();
        try (PostgresSession session = postgres.session()) {
            for (int i = 1; i < POSITIONS.length; i++) {
                session.execute("SELECT pg_logical_emit_message(true, 'feed', '" + i + "')");
                POSITIONS[i] = Lsn.parse(session.single("SELECT pg_current_wal_flush_lsn()"));
            }
        }
    }

    private static SlotState.Slot slot(long position, boolean failover) {
        return new SlotState.Slot(new SlotState.Definition("feed", 0, "test_decoding", failover, false), position);
    }

    @ParameterizedTest
    @CsvSource({"0, false, 123", "1, true, 23", "2, false, 3", "3, true, ''"})
    void restoredSlotHasExactlyTheUnconfirmedMessages(int confirmed, boolean failover, String messages)
            throws IOException {
        SlotState.Slot slot = slot(POSITIONS[confirmed], failover);

        restoration.copy(slot, Names.MAINTENANCE_DATABASE);
        restoration
                .advance(slot, failure -> {
                    throw new AssertionError(failure);
                })
                .join();

        try (PostgresSession session = postgres.session()) {
            assertThat(session.single("""
                    SELECT coalesce(string_agg(right(data, 1), ''), '')
                    FROM pg_logical_slot_peek_changes('feed', NULL, NULL) WHERE data LIKE '%prefix: feed%'""")).isEqualTo(messages);
            assertThat(session.single("SELECT failover::text FROM pg_replication_slots WHERE slot_name = 'feed'"))
                    .isEqualTo(Boolean.toString(failover));
        }
    }

    @Test
    void slotBeforeTheAnchorIsRefused() {
        assertThatThrownBy(() -> restoration.copy(slot(POSITIONS[0] - 1, false), Names.MAINTENANCE_DATABASE))
                .hasMessage("the anchor slot has passed the slot");
    }
}
