package io.omnisql.node.replication.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnisql.base.concurrent.Idleness;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.transport.PeerCalls;
import io.omnisql.node.postgres.NearWraparound;
import io.omnisql.node.postgres.guard.SlotGuard;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.TestPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary of timeline 1 has recorded a slot. Each test lets another primary find that table. */
@Tag("long")
class PrimarySlotsTest {
    private static final String COPY = "pg_copy_logical_replication_slot";
    private static final String ADVANCE = "pg_replication_slot_advance";
    private static final String POSITION =
            "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'feed'";

    private TestPostgres postgres;
    private PostgresSession session;
    private Anchor anchor;
    private String position;

    @BeforeEach
    void recordASlot() throws IOException {
        postgres = TestPostgres.start(Map.of("wal_level", "logical"));
        session = postgres.session();
        anchor = new Anchor(postgres.server().queries());
        PrimarySlots first = primary(1);
        session.execute("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        first.record();
        session.execute("SELECT pg_replication_slot_advance('feed', pg_current_wal_flush_lsn())");
        position = session.single(POSITION);
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            first.refresh();
            return first.state().floor() == Lsn.parse(position);
        });
    }

    @AfterEach
    void stop() throws IOException {
        session.close();
        postgres.close();
    }

    private PrimarySlots primary(int timeline, Integer... history) throws IOException {
        var primary = new PrimarySlots(postgres.server(), anchor, List::of, timeline);
        primary.takeOver(List.of(history));
        primary.restored().join();
        primary.refresh();
        return primary;
    }

    private PrimarySlots promoted(int timeline, Integer... history) throws IOException {
        session.execute("SELECT pg_drop_replication_slot('feed')");
        return primary(timeline, history);
    }

    @Test
    void slotHasItsRecordedPositionAfterAPromotionAndAfterACrash() throws IOException {
        assertThat(anchor.position()).isLessThan(Lsn.parse(position));
        promoted(2, 1);
        assertThat(session.single(POSITION)).isEqualTo(position);

        session.close();
        postgres.restart();
        session = postgres.session();
        primary(2, 1).maintainAnchor();

        assertThat(session.single(POSITION)).isEqualTo(position);
        assertThat(anchor.position()).isEqualTo(Lsn.parse(position));
    }

    @Test
    void slotIsLostIfTheAnchorIsNewer() throws IOException {
        anchor.create();

        assertLost(promoted(2, 1), "the new leader lacked the WAL that the slot needs");
    }

    @Test
    void slotIsLostIfALeaderInBetweenHasNotKeptIt() throws IOException {
        assertLost(promoted(3, 1, 2), "an earlier leader did not keep the slot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PERFORM pg_terminate_backend(pg_backend_pid())", "RAISE out_of_memory"})
    void slotSurvivesTransientFailuresOfItsRestoration(String failure) throws IOException {
        failTwice(COPY, "name, name, boolean, name", "$1, $2, $3, $4", failure);
        failTwice(ADVANCE, "name, pg_lsn", "$1, $2", failure);

        assertKept(promoted(2, 1));
        assertThat(calls(COPY)).isEqualTo(3);
        assertThat(calls(ADVANCE)).isGreaterThanOrEqualTo(3);
    }

    @Test
    void slotIsLostAtOnceIfItsWalIsMissing() throws IOException {
        failTwice(ADVANCE, "name, pg_lsn", "$1, $2", "RAISE undefined_file");

        assertLost(promoted(2, 1), "58P01: undefined_file");
    }

    /** Makes the first two calls of a function of PostgreSQL run this statement. */
    private void failTwice(String function, String types, String arguments, String failure) throws IOException {
        session.execute("""
                CREATE SEQUENCE public.%1$s_calls;
                ALTER FUNCTION %1$s(%2$s) RENAME TO %1$s_original;
                CREATE FUNCTION pg_catalog.%1$s(%2$s, OUT slot name, OUT lsn pg_lsn) LANGUAGE plpgsql AS $$ BEGIN
                    IF nextval('public.%1$s_calls') <= 2 THEN %4$s; END IF;
                    SELECT * INTO slot, lsn FROM %1$s_original(%3$s);
                END $$""".formatted(function, types, arguments, failure));
    }

    private int calls(String function) throws IOException {
        return Integer.parseInt(session.single("SELECT last_value FROM " + function + "_calls"));
    }

    @Test
    void primaryStartsWithALowerWalLevelAndReportsItsLogicalSlotsAsLost() throws IOException {
        assumeTrue(
                TestPostgres.VERSION != PostgresVersion.V19,
                "SKIPPED: with PostgreSQL 19, wal_level is always logical");
        session.execute("SELECT pg_create_physical_replication_slot('physical', true)");
        session.close();
        postgres.server().reload(Map.of("wal_level", "replica"), Duration.ofMinutes(1));

        postgres.restart();

        session = postgres.session();
        assertThat(session.single("SELECT string_agg(slot_name, ',') FROM pg_replication_slots"))
                .isEqualTo("physical");
        session.execute("SELECT pg_drop_replication_slot('physical')");
        assertLost(primary(1), "the leader's wal_level was not logical");
    }

    @Test
    void restoredBackupHasNeitherSlotsNorLosses() throws IOException {
        promoted(2);

        assertThat(new SlotTable(postgres.server().queries()).read()).isEqualTo(SlotState.EMPTY);
        assertThat(session.rows("TABLE pg_replication_slots")).isEmpty();
    }

    @Test
    void slotThatWouldFillTheDiskOfAnotherMemberIsDroppedAndThenTheAnchor() throws IOException {
        PrimarySlots primary = primary(1);
        session.execute("SELECT pg_logical_emit_message(false, 'test', repeat('x', 33 << 20), true)");

        primary.dropHarmful(0);
        assertThat(session.single("SELECT string_agg(slot_name, ' ') FROM pg_replication_slots"))
                .isEqualTo("omnisql_anchor");
        primary.refresh();

        assertLost(primary, "the slot kept too much WAL");
    }

    @Test
    void slotIsRestoredAndDroppedWithoutTransactionIds() throws IOException {
        NearWraparound.reach(postgres);

        PrimarySlots primary = promoted(2, 1);

        assertKept(primary);
        assertThat(primary.warnings()).extracting(Warning::kind).containsExactly("slots_not_recorded");
        request(primary, "SELECT pg_drop_replication_slot('feed')");
        primary.refresh();
        assertThat(session.rows("TABLE pg_replication_slots")).isEmpty();
    }

    @Test
    void membersLearnWithoutTransactionIdsThatTheLastSlotIsGone() throws IOException {
        PrimarySlots primary = primary(1);
        NearWraparound.reach(postgres);

        request(primary, "SELECT pg_drop_replication_slot('feed')");
        primary.prepare(); // Its consumer connects again.

        assertThat(session.rows("TABLE pg_replication_slots")).isEmpty();
        assertThat(viewOfMembers().needsAnchors()).isFalse();
        NearWraparound.lift(postgres);
        awaitNoWarnings(primary);
        assertThat(new SlotTable(postgres.server().queries()).read()).isEqualTo(SlotState.EMPTY);
        assertThat(session.rows("TABLE pg_replication_origin")).isEmpty();
    }

    /** The anchor of a member that was away still covers the recorded position, but vacuum may have removed the catalog rows. */
    @Test
    void slotIsLostIfTheLeaderHasPassedItsRecordedPosition() throws IOException {
        PrimarySlots primary = passRecordedPosition();
        session.execute("SELECT pg_copy_logical_replication_slot('omnisql_anchor', 'of_member')");
        primary.maintainAnchor();
        assertThat(anchor.position()).isEqualTo(Lsn.parse(session.single(POSITION)));
        anchor.copyFrom("of_member");
        session.execute("SELECT pg_drop_replication_slot('of_member')");

        assertLost(promoted(2, 1), "the previous leader could not write the table of slots");
    }

    @Test
    void slotSurvivesARestartWithoutTransactionIdsAndIsThenProtectedAgain() throws IOException {
        passRecordedPosition();
        PrimarySlots restarted = primary(1);
        assertThat(viewOfMembers().slots()).isEmpty();

        NearWraparound.lift(postgres);
        awaitNoWarnings(restarted);

        position = session.single(POSITION);
        assertThat(new FloorOrigin(postgres.server().queries()).position()).isZero();
        assertKept(promoted(2, 1));
    }

    private PrimarySlots passRecordedPosition() throws IOException {
        var primary = new PrimarySlots(postgres.server(), anchor, List::of, 1, Duration.ZERO);
        primary.takeOver(List.of());
        primary.restored().join();
        NearWraparound.reach(postgres);
        request(primary, "SELECT pg_replication_slot_advance('feed', pg_current_wal_flush_lsn())");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            primary.refresh();
            return viewOfMembers().slots().isEmpty();
        });
        return primary;
    }

    @Test
    void newSlotIsNotAcknowledgedWhileTheTableCannotBeWritten() throws IOException {
        PrimarySlots primary = primary(1);
        NearWraparound.reach(postgres);

        assertThatThrownBy(() -> request(primary, "SELECT pg_copy_logical_replication_slot('feed', 'new')"))
                .hasMessageContaining("cannot be written");

        assertThat(viewOfMembers().slots()).extracting(SlotState.Slot::name).containsExactly("feed");
        request(primary, "SELECT pg_drop_replication_slot('new')");
    }

    @Test
    void feedsWaitWhileAPreparedTransactionHidesTheTable() throws IOException {
        session.execute("SELECT pg_drop_replication_slot('feed')");
        session.execute("BEGIN; LOCK pg_omnisql_slots.state; PREPARE TRANSACTION 'lock'");
        var primary = new PrimarySlots(postgres.server(), anchor, List::of, 2);

        primary.takeOver(List.of(1));

        assertThat(primary.warnings()).extracting(Warning::kind).containsExactly("slots_not_restored");
        assertThatThrownBy(primary::prepare).hasMessageContaining("not restored yet");
        session.execute("ROLLBACK PREPARED 'lock'");
        awaitNoWarnings(primary);
        primary.restored().join();
        assertKept(primary);
    }

    @Test
    void slotsAndAnchorCannotFillTheDiskWhileTheTableIsHidden() throws IOException, InterruptedException {
        session.execute("SELECT pg_logical_emit_message(false, 'test', repeat('x', 33 << 20), true)");
        session.execute("BEGIN; LOCK pg_omnisql_slots.state; PREPARE TRANSACTION 'lock'");
        LogicalSlots slots = slotsBeside(List.of(new AnchorReport(AnchorReport.Coverage.UNKNOWN, 0, 0, 0)));

        try (slots) {
            slots.primaryStarted(1, List.of());
            assertThat(slots.warnings()).extracting(Warning::kind).containsExactly("slots_not_restored");
            slots.dropHarmful();

            assertThat(session.rows("SELECT FROM pg_replication_slots WHERE slot_type = 'logical'"))
                    .isEmpty();
            session.execute("ROLLBACK PREPARED 'lock'");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(slots.status())
                            .containsExactly(new SlotStatus("feed", null, "the slot kept too much WAL")));
        }
        slots.awaitEnd();
    }

    private LogicalSlots slotsBeside(List<AnchorReport> members) {
        var progress = new WalProgress(TestPostgres.VERSION, LogPoint.ORIGIN, WalProgress.Events.NONE);
        PeerCalls silent = (_, _, _, _) -> new CompletableFuture<>();
        return new LogicalSlots(postgres.server(), progress, silent, () -> members, new Idleness(), false);
    }

    @Test
    void slotCanBeDroppedWhenNoPlaceIsLeftForTheAnchor() throws IOException {
        PrimarySlots primary = primary(1);
        anchor.drop();
        leavePlaces(0);
        primary.refresh();
        assertThat(primary.warnings()).extracting(Warning::kind).containsExactly("slots_without_anchor");

        request(primary, "SELECT pg_drop_replication_slot('other_1')");

        assertThat(primary.warnings()).isEmpty();
        assertThat(anchor.position()).isEqualTo(Lsn.parse(position));
    }

    @Test
    void restoredSlotsLeaveAPlaceForTheStreamOfTheNode() throws IOException, InterruptedException {
        session.execute("SELECT pg_drop_replication_slot('feed')");
        leavePlaces(1);
        LogicalSlots slots = slotsBeside(List.of());

        try (slots) {
            slots.primaryStarted(2, List.of(1));

            assertThat(session.rows("SELECT FROM pg_replication_slots WHERE slot_name = 'omnisql_log'"))
                    .hasSize(1);
            assertThat(slots.status())
                    .singleElement()
                    .extracting(SlotStatus::loss)
                    .asString()
                    .startsWith("53400");
        }
        slots.awaitEnd();
    }

    @Test
    void invalidatedSlotOfAClientIsReportedAndThatOfTheNodeIsReplaced() throws IOException {
        assumeTrue(
                TestPostgres.VERSION != PostgresVersion.V17, "SKIPPED: PostgreSQL 17 does not invalidate idle slots");
        PrimarySlots primary = primary(1);
        var guard = new SlotGuard(postgres.server());
        guard.reserveForStream();
        String valid = "SELECT slot_name FROM pg_replication_slots WHERE invalidation_reason IS NULL";
        postgres.server()
                .reload(Map.of("wal_level", "logical", "idle_replication_slot_timeout", "1s"), Duration.ofMinutes(1));
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            session.execute("CHECKPOINT");
            return session.rows(valid).isEmpty();
        });

        primary.refresh();
        guard.reserveForStream();

        assertThat(primary.state().status(0))
                .containsExactly(new SlotStatus("feed", null, "PostgreSQL has invalidated the slot: idle_timeout"));
        assertThat(session.single(valid)).isEqualTo("omnisql_log");
    }

    private void leavePlaces(int count) throws IOException {
        session.execute("""
                SELECT pg_create_physical_replication_slot('other_' || n)
                FROM generate_series(1, current_setting('max_replication_slots')::int - %d - (SELECT count(*) FROM pg_replication_slots)) n""".formatted(count));
    }

    private void request(PrimarySlots primary, String sql) throws IOException {
        primary.prepare();
        session.execute(sql);
        primary.record();
    }

    private SlotState viewOfMembers() throws IOException {
        return StandbySlots.read(postgres.server().queries());
    }

    private static void awaitNoWarnings(PrimarySlots primary) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            primary.refresh();
            return primary.warnings().isEmpty();
        });
    }

    private void assertKept(PrimarySlots primary) throws IOException {
        assertThat(primary.state().losses()).isEmpty();
        assertThat(session.single(POSITION)).isEqualTo(position);
    }

    private void assertLost(PrimarySlots primary, String cause) throws IOException {
        assertThat(primary.state().status(0)).containsExactly(new SlotStatus("feed", null, cause));
        assertThat(session.rows("TABLE pg_replication_slots")).isEmpty();
    }
}
