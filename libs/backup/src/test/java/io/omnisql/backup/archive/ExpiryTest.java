package io.omnisql.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.time.ClusterTime;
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
    private static final ClusterTime NOW = ClusterTime.agreed(day(100));

    @Test
    void keepsTheNewestBackupFromBeforeThePeriod() {
        var points =
                List.of(new RestorePoint("old", segment(15), day(15)), new RestorePoint("new", segment(25), day(25)));
        var catalog = new Catalog(BACKUPS, Map.of(), List.of(range(5, 40)), points, List.of("half"));

        assertThat(Expiry.of(catalog, NOW, day(25), Set.of()))
                .isEqualTo(new Expiry(List.of("half", "10"), List.of("old"), 20, Optional.empty()));
        assertThat(Expiry.of(catalog, NOW, day(25), Set.of("10")))
                .as("a leased backup keeps its restore points")
                .isEqualTo(new Expiry(List.of("half"), List.of(), 10, Optional.empty()));
        assertThat(Expiry.of(catalog, NOW, day(1), Set.of()))
                .isEqualTo(new Expiry(List.of("half"), List.of(), 10, Optional.empty()));
    }

    @Test
    void neverDeletesTheNewestRestorableBackup() {
        assertThat(Expiry.of(catalog(range(5, 40)), NOW, day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10", "20"), List.of(), 30, Optional.empty()));
        assertThat(Expiry.of(catalog(range(5, 25)), NOW, day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10"), List.of(), 20, Optional.empty()));
    }

    @Test
    void deletesNothingWhileNoBackupIsRestorable() {
        assertThat(Expiry.of(catalog(range(35, 40)), NOW, day(99), Set.of()))
                .isEqualTo(new Expiry(List.of(), List.of(), 0, Optional.empty()));
    }

    @Test
    void backupThatHasFailedItsVerificationReplacesNoOther() {
        assertThat(Expiry.of(verified("30", false), NOW, day(99), Set.of()))
                .isEqualTo(new Expiry(List.of("10"), List.of(), 20, Optional.empty()));
    }

    @Test
    void lastVerifiedBackupStaysWithOnlyItsOwnWal() {
        Expiry plan = Expiry.of(verified("10", true), NOW, day(99), Set.of());

        assertThat(plan.backups()).containsExactly("20");
        assertThat(LongStream.rangeClosed(5, 30).filter(number -> !plan.covers(number)))
                .containsExactly(10L, 11L, 30L);
    }

    @Test
    void backupWithTooEarlyADateReplacesNoOther() {
        Catalog catalog = catalog(backup(10), backup(20), backup(25, day(2)), backup(30));

        assertThat(Expiry.of(catalog, NOW, day(15), Set.of()).backups()).isEmpty();
        assertThat(Expiry.of(catalog, NOW, day(22), Set.of()).backups()).containsExactly("10");
        assertThat(Expiry.of(catalog, NOW, day(30), Set.of()).backups()).containsExactly("10", "20", "25");
    }

    @Test
    void backupWithADateInTheFutureExpiresAfterItsSuccessor() {
        Catalog catalog = catalog(backup(10), backup(20, day(9999)), backup(30));

        assertThat(Expiry.of(catalog, NOW, day(29), Set.of()).backups()).isEmpty();
        assertThat(Expiry.of(catalog, NOW, day(30), Set.of()))
                .isEqualTo(new Expiry(List.of("10", "20"), List.of(), 30, Optional.empty()));
    }

    @Test
    void leaseEndsOnlyIfTheClocksOfRestoreAndStoreAgree() {
        assertThat(new Lease.Stored("", day(92), day(90), "").hasEnded(NOW)).isTrue();
        assertThat(new Lease.Stored("", day(50), day(99), "").hasEnded(NOW)).isFalse();
        assertThat(new Lease.Stored("", day(101), day(50), "").hasEnded(NOW)).isFalse();
        assertThat(new Lease.Stored("", day(9999), day(99), "").hasEnded(NOW)).isFalse();
        assertThat(new Lease.Stored("", day(9999), day(90), "").hasEnded(NOW)).isTrue();
        assertThat(new Lease.Stored("", day(92), day(90), "").hasEnded(new ClusterTime(day(100), Instant.EPOCH)))
                .isFalse();
    }

    private static Catalog catalog(BaseBackup... backups) {
        return new Catalog(List.of(backups), Map.of(), List.of(range(5, 40)), List.of(), List.of());
    }

    private static Catalog verified(String id, boolean ok) {
        return new Catalog(
                BACKUPS, Map.of(id, new Verification(day(31), ok, "")), List.of(range(5, 40)), List.of(), List.of());
    }

    private static Catalog catalog(WalRange wal) {
        return new Catalog(BACKUPS, Map.of(), List.of(wal), List.of(), List.of());
    }

    private static BaseBackup backup(int at) {
        return backup(at, day(at));
    }

    private static BaseBackup backup(int at, Instant date) {
        return new BaseBackup(Integer.toString(at), null, 1, date, date, 1, segment(at), segment(at + 1), 1, 1, false);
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
