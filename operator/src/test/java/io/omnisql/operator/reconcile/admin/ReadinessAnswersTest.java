package io.omnisql.operator.reconcile.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.client.Json;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.plan.status.WarningStatus;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessAnswersTest {
    private static NodeReadiness node(String data) throws IOException {
        var answer = new YAMLMapper().readTree("checks: [{name: node, data: {%s}}]".formatted(data));
        return ReadinessAnswers.of(Readiness.of(Json.parse(answer.toString()).orElseThrow()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres: true, activity: primary                             | true
            postgres: true, activity: primary, draining: true             | true
            postgres: true                                                | true
            postgres: false, activity: primary, problem: the disk is full | false
            postgres: true, activity: promoting                           | false
            postgres: true, activity: standby                             | false
            started: false                                                | false
            """)
    void leaderTakesWritesOnlyWithAWorkingPrimary(String data, boolean expected) throws IOException {
        assertThat(node(data).takesWrites()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            warnings: "minor_version: Install it"                       | false | true
            warnings: "minor_version: Install it"                       | true  | false
            warnings: "minor_version: Install it", waitsForLeader: true | true  | true
            warnings: "clock_differs: Set it", waitsForLeader: true     | false | false
            """)
    void tooOldMinorVersionStopsOnlyTheRolloutToIt(String data, boolean isOutdated, boolean isUnfit)
            throws IOException {
        assertThat(node(data).isUnfit(isOutdated)).isEqualTo(isUnfit);
    }

    @Test
    void warningsOfNodesAreAConditionOnlyWhileThereAreAny() throws IOException {
        List<String> warnings = node("warnings: \"a: Restart it\\nb: Look\"").warnings();
        var empty = OmniSqlClusterStatus.empty();
        var context = new StatusContext(
                1, "", new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app"), empty, Instant.EPOCH);

        var status = WarningStatus.in(empty, Map.of("db-0", List.of(), "db-1", warnings), context);

        assertThat(status.condition(Condition.NO_WARNINGS).map(Condition::message))
                .contains("db-1: Restart it; db-1: Look");
        assertThat(WarningStatus.in(empty, Map.of("db-0", List.of()), context)).isEqualTo(empty);
    }
}
