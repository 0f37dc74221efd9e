package io.omnisql.node.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.Activity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresReadinessTest {
    private static final long LIMIT = PostgresReadiness.PROMOTION_MAX.toNanos();
    private final PostgresReadiness readiness = new PostgresReadiness();

    @ParameterizedTest
    @CsvSource({"STARTING,false", "STANDBY,true", "PROMOTING,false", "PRIMARY,true", "REJOINING,false"})
    void becomesReadyOnlyWhenPostgresAcceptsSessions(Activity activity, boolean isReady) {
        assertThat(readiness.isReady(activity, 0)).isEqualTo(isReady);
    }

    @Test
    void staysReadyOnlyDuringAShortPromotion() {
        readiness.isReady(Activity.STANDBY, 0);

        assertThat(readiness.isReady(Activity.PROMOTING, 5 * LIMIT)).isTrue();
        assertThat(readiness.isReady(Activity.PROMOTING, 6 * LIMIT - 1)).isTrue();
        assertThat(readiness.isReady(Activity.PROMOTING, 6 * LIMIT)).isFalse();
        assertThat(readiness.isReady(Activity.PRIMARY, 7 * LIMIT)).isTrue();
        assertThat(readiness.isReady(Activity.PROMOTING, 8 * LIMIT)).isTrue();
    }
}
