package io.omnisql.postgres.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PasswordAttemptsTest {
    private static final ClientNetwork ATTACKER = ClientNetwork.of("192.0.2.1");
    private static final ClientNetwork OTHER = ClientNetwork.of("192.0.2.2");

    private long now;
    private final PasswordAttempts attempts = new PasswordAttempts(() -> now);

    private void pass(Duration time) {
        now += time.toNanos();
    }

    private boolean isAdmitted(ClientNetwork client, String role) {
        return attempts.admit(client, role).isZero();
    }

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            attempts.failed(ATTACKER, "app");
        }
    }

    /** Returns the number of wrong passwords that an attacker can try in this time. */
    private int guesses(Duration time) {
        int guesses = 0;
        for (long end = now + time.toNanos(); now < end; pass(Duration.ofMillis(1))) {
            if (isAdmitted(ATTACKER, "app")) {
                attempts.failed(ATTACKER, "app");
                guesses++;
            }
        }
        return guesses;
    }

    @Test
    void wrongPasswordsIncreaseTheDelay() {
        assertThat(guesses(Duration.ofSeconds(10))).isBetween(10, 20);
        assertThat(guesses(Duration.ofMinutes(1))).isLessThanOrEqualTo(13);
    }

    @Test
    void correctPasswordsAreNotDelayed() {
        fail(PasswordAttempts.FREE_FAILURES - 1);

        for (int i = 0; i < 500; i++) {
            assertThat(isAdmitted(ATTACKER, "app")).isTrue();
        }
    }

    @Test
    void otherNetworksAndRolesAreNotDelayed() {
        fail(100);

        assertThat(isAdmitted(ATTACKER, "app")).isFalse();
        assertThat(isAdmitted(OTHER, "app")).isTrue();
        assertThat(isAdmitted(ATTACKER, "other")).isTrue();
    }

    @Test
    void delayIsLimitedAndAllowsOneAttemptAfterwards() {
        fail(1_000);
        pass(PasswordAttempts.PAUSE_MAX);

        assertThat(isAdmitted(ATTACKER, "app")).isTrue();
        assertThat(attempts.admit(ATTACKER, "app")).isPositive().isLessThanOrEqualTo(PasswordAttempts.POLL);
    }

    @Test
    void correctPasswordOrTimeEndsTheDelay() {
        fail(100);
        attempts.succeeded(ATTACKER, "app");
        assertThat(isAdmitted(ATTACKER, "app")).isTrue();

        fail(100);
        pass(PasswordAttempts.MEMORY.plusMillis(1));
        assertThat(isAdmitted(ATTACKER, "app")).isTrue();
        assertThat(isAdmitted(ATTACKER, "app")).isTrue();
    }

    @Test
    void storesALimitedNumberOfClients() {
        fail(100);
        for (int i = 0; i < PasswordAttempts.PAIRS_MAX - 1; i++) {
            attempts.failed(OTHER, "role" + i);
        }
        assertThat(isAdmitted(ATTACKER, "app")).isFalse();

        attempts.failed(OTHER, "one more");

        assertThat(isAdmitted(ATTACKER, "app")).isTrue();
    }
}
