package io.omnisql.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    private static final List<BaseBackup> BACKUPS = List.of(backup(10), backup(20), backup(30));

    @Test
    void keepsTheNewestBackupFromBeforeThePeriod() {
        var points =
                List.of(new RestorePoint("old", segment(15), day(15)), new RestorePoint("new", segment(25), day(25)));
        var catalog = new Catalog(BACKUPS, Map.of(), List.of(range(5, 40)), points, List.of("half"));

        assertThat(Expiry.of(catalog, day(25), Set.of()))
                .isEqualTo(new Expiry(List.of("half", "10"), List.of("old"), 20, Optional.empty()));
        assertThat(Expiry.of(catalog, day(25), Set.of("10")))
                .as("a leased backup keeps its restore points")
                .isEqualTo(new Expiry(List.of("half"), List.of(), 10, Optional.empty()));
        assertThat(Expiry.of(catalog, day(1), Set.of()))
                .isEqualTo(new Expiry(List.of("half"), List.of(), 10, Optional.empty()));
    }

    @Test
    void neverDeletesTheNewestRestorableBackup() {
        assertThat(Expiry.of(catalog(range(5, 40)), day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10", "20"), List.of(), 30, Optional.empty()));
        assertThat(Expiry.of(catalog(range(5, 25)), day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10"), List.of(), 20, Optional.empty()));
    }

    @Test
    void deletesNothingWhileNoBackupIsRestorable() {
        assertThat(Expiry.of(catalog(range(35, 40)), day(99), Set.of()))
                .isEqualTo(new Expiry(List.of(), List.of(), 0, Optional.empty()));
    }

    @Test
    void backupThatHasFailedItsVerificationReplacesNoOther() {
        assertThat(Expiry.of(verified("30", false), day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10"), List.of(), 20, Optional.empty()));
    }

    @Test
    void lastVerifiedBackupStaysWithOnlyItsOwnWal() {
        Expiry plan = Expiry.of(verified("10", true), day(99), Set.of());

        assertThat(plan.backups()).containsExactly("20");
        assertThat(LongStream.rangeClosed(5, 30).filter(number -> !plan.covers(number)))
                .containsExactly(10L, 11L, 30L);
    }

    private static Catalog verified(String id, boolean ok) {
        return new Catalog(
                BACKUPS, Map.of(id, new Verification(day(31), ok, "")), List.of(range(5, 40)), List.of(), List.of());
    }

    private static Catalog catalog(WalRange wal) {
        return new Catalog(BACKUPS, Map.of(), List.of(wal), List.of(), List.of());
    }

    private static BaseBackup backup(int at) {
        return new BaseBackup(
                Integer.toString(at), null, 1, day(at), day(at), 1, segment(at), segment(at + 1), 1, 1, false);
    }

    private static WalRange range(int from, int until) {
        return new WalRange(segment(from), segment(until), day(until));
    }

    private static WalPosition segment(long number) {
        return new WalPosition(number * WalPosition.SEGMENT_BYTES);
    }

    private static Instant day(int number) {
        return Instant.EPOCH.plus(Duration.ofDays(number));
    }
}
