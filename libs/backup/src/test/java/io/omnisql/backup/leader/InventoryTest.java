package io.omnisql.backup.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.Catalog;
import io.omnisql.backup.archive.Keys;
import io.omnisql.backup.archive.Verification;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.archive.WalRange;
import io.omnisql.backup.schedule.Schedule;
import io.omnisql.backup.store.StoreSettings;
import io.omnisql.base.time.ClusterTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InventoryTest {
    private static final Policy POLICY =
            new Policy(StoreSettings.of("backups"), Keys.NONE, Schedule.parse("24h"), "7d", Schedule.parse("12h"));
    private static final BaseBackup BACKUP =
            new BaseBackup("first", null, 1, hour(1), hour(2), 1, segment(2), segment(3), 1, 1, false);
    private static final WalRange RUN = new WalRange(segment(2), segment(5), hour(4));

    private static Instant hour(int number) {
        return Instant.EPOCH.plus(Duration.ofHours(number));
    }

    private static WalPosition segment(long number) {
        return new WalPosition(number * WalPosition.SEGMENT_BYTES);
    }

    private static Inventory inventory(long newRunStart, Map<String, Verification> verifications, WalRange... runs) {
        return new Inventory(
                POLICY,
                new Catalog(List.of(BACKUP), verifications, List.of(runs), List.of(), List.of()),
                newRunStart,
                ClusterTime.agreed(hour(6)));
    }

    @Test
    void currentPeriodGrowsAndTheNextBackupFollowsTheSchedule() {
        Inventory inventory = inventory(0, Map.of(), RUN);

        assertThat(inventory.periods(hour(6))).containsExactly(new Report.Period(hour(2), hour(6)));
        assertThat(inventory.nextBackupAt(hour(6))).contains(hour(25));
        assertThat(inventory.gap()).isEmpty();
    }

    @Test
    void gapEndsThePeriodAndMakesABackupDueWhicheverLeaderHasBegunTheNewRun() {
        for (Inventory inventory : List.of(
                inventory(segment(9).bytes(), Map.of(), RUN),
                inventory(0, Map.of(), RUN, new WalRange(segment(9), segment(10), hour(5))))) {
            assertThat(inventory.periods(hour(6))).containsExactly(new Report.Period(hour(2), hour(4)));
            assertThat(inventory.nextBackupAt(hour(6))).contains(hour(6));
            assertThat(inventory.earliestBackupStart()).isEqualTo(segment(9).bytes());
            assertThat(inventory.gap().map(Problem::since)).contains(hour(4));
        }
    }

    @Test
    void dateInTheFutureMakesTheWorkDueAtOnce() {
        Inventory later = inventory(0, Map.of("first", new Verification(hour(3), true, "good")), RUN);
        var inventory = new Inventory(POLICY, later.catalog(), 0, ClusterTime.agreed(hour(0)));

        assertThat(inventory.nextBackupAt(hour(6))).contains(hour(0));
        assertThat(inventory.nextVerificationAt()).contains(hour(0));
    }

    @Test
    void verificationWithADateInTheFutureHidesNoFailure() {
        var verifications = Map.of(
                "other", new Verification(hour(999), true, "good"), "first", new Verification(hour(3), false, "bad"));

        assertThat(inventory(0, verifications, RUN).failedVerification()).isPresent();
    }

    @Test
    void verificationStaysDueUntilItSucceeds() {
        Inventory failed = inventory(0, Map.of("first", new Verification(hour(3), false, "damaged")), RUN);
        Inventory proven = inventory(0, Map.of("first", new Verification(hour(3), true, "good")), RUN);

        assertThat(failed.nextVerificationAt()).contains(hour(2));
        assertThat(failed.failedVerification().map(Problem::message)).contains("damaged");
        assertThat(proven.nextVerificationAt()).contains(hour(15));
        assertThat(proven.failedVerification()).isEmpty();
    }
}
