package io.omnisql.operator.plan.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.SampleCluster;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.volume.VolumePlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpecWarningsTest {
    @ParameterizedTest
    @CsvSource({
        "3m, 1GB, 10, RetentionInMinutes",
        "90d, 16GB, 10, VolumesTooSmall",
        "90d, 512, 1, VolumesTooSmall",
        "90d, 8192, 10,"
    })
    void warnsOfProbableMistakes(String retention, String wal, long gib, @Nullable String reason) {
        var spec = SampleCluster.ofYaml("""
                metadata: {name: db}
                spec: {backup: {retention: %s}, postgresql: {parameters: {max_wal_size: '%s'}}}
                """.formatted(retention, wal)).getSpec();
        var empty = OmniSqlClusterStatus.empty();
        var context = new StatusContext(
                1, "", new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app"), empty, Instant.EPOCH);

        var status = SpecWarnings.in(empty, spec, new VolumePlan(gib << 30, null, List.of()), context);

        assertThat(status.condition(Condition.SPEC_PLAUSIBLE).map(Condition::reason))
                .isEqualTo(Optional.ofNullable(reason));
    }
}
