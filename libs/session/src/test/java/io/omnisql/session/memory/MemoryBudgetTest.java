package io.omnisql.session.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.session.memory.MemoryBudget.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(120 * MIB);
    private final List<String> events = new ArrayList<>();

    private Account open(String name) {
        return budget.open(new MemoryBudget.Holder() {
            @Override
            public void evict() {
                events.add(name + " evicted");
            }

            @Override
            public void granted() {
                events.add(name + " granted");
            }
        });
    }

    @Test
    void largeReservationsLeaveRoomForSmallOnes() {
        int granted = 0;
        while (open("large").tryReserve(20 * MIB)) {
            granted++;
        }

        assertThat(granted).isEqualTo(4);
        assertThat(open("small").tryReserve(MIB)).isTrue();
        assertThat(events).isEmpty();
    }

    @Test
    void reportBeyondTheBudgetEvictsTheLargestHolderAndNotTheLast() {
        Account largest = open("largest");
        largest.report(70 * MIB);
        open("other").report(49 * MIB);

        open("bystander").report(2 * MIB);
        largest.report(100 * MIB);

        assertThat(events).containsExactly("largest evicted");
        assertThat(budget.used()).isEqualTo(51 * MIB);
    }

    @Test
    void onlyAMuchLargerHolderMakesRoom() {
        for (int i = 0; i < 10; i++) {
            open("holder " + i).report(10 * MIB);
        }

        assertThat(open("similar").makeRoomFor(2 * MIB)).isFalse();
        assertThat(open("tiny").makeRoomFor(1_000)).isTrue();
        assertThat(events).isEmpty();
        assertThat(open("small").makeRoomFor(MIB)).isTrue();
        assertThat(events).hasSize(1);
    }

    @Test
    void waitingAccountsAreServedBySizeAndThenInTheirOrder() {
        Account holder = open("holder");
        holder.report(100 * MIB);
        Account second = open("second");
        Account gone = open("gone");
        open("large").awaitReservation(70 * MIB);
        open("first").awaitReservation(20 * MIB);
        second.awaitReservation(20 * MIB);
        gone.awaitReservation(MIB);
        gone.release();

        holder.close();

        assertThat(events).containsExactly("first granted", "second granted");
        assertThat(second.reserved()).isEqualTo(20 * MIB);
    }

    @Test
    void randomHoldersNeverExceedTheBudgetAndGiveAllBack() {
        var random = new Random(1);
        List<Account> accounts = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            if (accounts.size() < 30) {
                accounts.add(open("any"));
            }
            Account account = accounts.get(random.nextInt(accounts.size()));
            long bytes = 1 + random.nextLong(1L << random.nextInt(28));
            switch (random.nextInt(6)) {
                case 0 -> account.report(bytes);
                case 1 -> assertThat(account.tryReserve(bytes)).isEqualTo(account.reserved() >= bytes);
                case 2 -> account.awaitReservation(bytes);
                case 3 -> account.makeRoomFor(bytes);
                case 4 -> account.release();
                default -> accounts.remove(accounts.indexOf(account)).close();
            }
            assertThat(budget.used()).isBetween(0L, budget.bytesMax());
        }
        accounts.forEach(Account::close);

        assertThat(budget.used()).isZero();
        assertThat(events).contains("any evicted", "any granted");
    }
}
