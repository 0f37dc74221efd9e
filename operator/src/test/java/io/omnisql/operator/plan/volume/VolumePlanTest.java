package io.omnisql.operator.plan.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.DiskSpace;
import io.omnisql.operator.plan.model.StatusContext;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class VolumePlanTest {
    private static final long GIB = 1L << 30;
    private static final VolumePlan.Growth UP_TO_20 = new VolumePlan.Growth(20 * GIB, 50, 25);
    private static final StatusContext CONTEXT = new StatusContext(
            1,
            "",
            new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app"),
            OmniSqlClusterStatus.empty(),
            Instant.EPOCH);

    private static VolumeView member(long requested, long capacity, @Nullable String failure) {
        return new VolumeView("data-db-0", true, requested * GIB, capacity * GIB, failure, null);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                   | automatic | request | capacity | measured | free | wanted | reason
            below the threshold      | true      | 10      | 10       | 10       | 6    | 10     | VolumesReady
            at the threshold         | true      | 10      | 10       | 10       | 5    | 13     | Resizing
            the provider still works | true      | 13      | 10       | 10       | 1    | 13     | Resizing
            an outdated measurement  | true      | 13      | 13       | 10       | 5    | 13     | VolumesReady
            more than was requested  | true      | 10      | 12       | 12       | 5    | 15     | Resizing
            a shared file system     | true      | 10      | 10       | 900      | 300  | 13     | Resizing
            the last step            | true      | 17      | 17       | 17       | 5    | 20     | Resizing
            at the limit             | true      | 20      | 20       | 20       | 5    | 20     | GrowthLimitReached
            little space             | false     | 10      | 10       | 10       | 1    | 10     | DiskSpaceLow
            no space                 | false     | 10      | 10       | 10       | 0    | 10     | DiskFull
            """)
    void sizeAndConditionFollowTheFreeSpace(ArgumentsAccessor row) {
        var space = new DiskSpace(bytes(row, 4), bytes(row, 5));
        var volume = new VolumeView("data-db-0", true, bytes(row, 2), bytes(row, 3), null, space);

        var plan = new VolumePlan(10 * GIB, Boolean.TRUE.equals(row.getBoolean(1)) ? UP_TO_20 : null, List.of(volume));

        assertThat(plan.wantedBytes()).isEqualTo(bytes(row, 6));
        assertThat(new VolumeStatus(plan, CONTEXT).condition(null).reason()).isEqualTo(row.getString(7));
    }

    private static long bytes(ArgumentsAccessor row, int column) {
        return Objects.requireNonNull(row.getLong(column)) * GIB;
    }

    @Test
    void growthThatReachedOneMemberReachesTheOthers() {
        var behind = member(10, 10, null);

        assertThat(new VolumePlan(10 * GIB, UP_TO_20, List.of(member(13, 13, null), behind)).due())
                .containsExactly(behind);
    }

    @Test
    void newVolumesKeepTheReachedSizeWhenGrowthIsTurnedOff() {
        var plan = new VolumePlan(10 * GIB, null, List.of(member(13, 13, null)));

        assertThat(plan.templateBytes()).isEqualTo(13 * GIB);
        assertThat(plan.due()).isEmpty();
    }

    @Test
    void newVolumesGetOnlyASizeThatKubernetesHasAccepted() {
        assertThat(new VolumePlan(20 * GIB, null, List.of(member(10, 10, null))).templateBytes())
                .isEqualTo(10 * GIB);
        assertThat(new VolumePlan(20 * GIB, null, List.of(member(20, 10, null))).templateBytes())
                .isEqualTo(20 * GIB);
    }

    @Test
    void failedExpansionIsReportedAndRepeatedWithASmallerSize() {
        var failed = List.of(member(9000, 10, "too large"));
        var plan = new VolumePlan(11 * GIB, null, failed);

        assertThat(new VolumeStatus(plan, CONTEXT).condition(null).message()).contains("data-db-0: too large");
        assertThat(plan.due()).isEqualTo(failed);
        assertThat(new VolumePlan(10 * GIB, null, failed).due()).isEmpty();
    }
}
