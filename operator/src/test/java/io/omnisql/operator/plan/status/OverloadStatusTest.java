package io.omnisql.operator.plan.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.client.Json;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.StatusContext;
import io.omnisql.operator.reconcile.admin.ReadinessAnswers;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadStatusTest {
    private static NodeReadiness node(String data) throws IOException {
        var answer = new YAMLMapper().readTree("checks: [{name: node, data: {%s}}]".formatted(data));
        return ReadinessAnswers.of(Readiness.of(Json.parse(answer.toString()).orElseThrow()));
    }

    private static OmniSqlClusterStatus status(String first, String second) throws IOException {
        var empty = OmniSqlClusterStatus.empty();
        var connection = new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app");
        var nodes = Map.of("db-0", node(first), "db-1", node(second), "db-2", NodeReadiness.UNKNOWN);
        return OverloadStatus.in(empty, nodes, new StatusContext(1, "", connection, empty, Instant.EPOCH));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres: true     | postgres: true                        | ''
            recentElections: 4 | recentElections: 4, overloaded: false | ''
            recentElections: 0 | recentElections: 5                    | LeaderStable False FrequentElections
            overloaded: true   | recentElections: 1                    | CpuSufficient False NodeOverloaded
            overloaded: true   | recentElections: 40                   | CpuSufficient False NodeOverloaded, LeaderStable False NodeOverloaded
            """)
    void conditionsArePresentOnlyWhileTheyAreFalse(String first, String second, String expected) throws IOException {
        assertThat(status(first, second).conditionsOrNone().stream()
                        .map(condition -> String.join(" ", condition.type(), condition.status(), condition.reason()))
                        .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
    }

    @Test
    void overloadedNodeThatDoesNotAnswerKeepsTheCondition() throws IOException {
        var before = status("overloaded: true", "postgres: true");
        var context = new StatusContext(
                1, "", new OmniSqlClusterStatus.Connection("db", 5432, "omnisql", "db-app"), before, Instant.EPOCH);
        var empty = OmniSqlClusterStatus.empty();

        assertThat(OverloadStatus.in(empty, Map.of("db-0", NodeReadiness.UNKNOWN), context)
                        .conditionsOrNone())
                .isEqualTo(before.conditionsOrNone());
        assertThat(OverloadStatus.in(empty, Map.of("db-1", NodeReadiness.UNKNOWN), context)
                        .conditionsOrNone())
                .isEmpty();
    }

    @Test
    void messagesNameThePodsAndTheRemedy() throws IOException {
        assertThat(status("overloaded: true", "overloaded: true, recentElections: 5")
                        .conditionsOrNone())
                .hasSize(2)
                .allSatisfy(condition -> assertThat(condition.message())
                        .contains("db-0, db-1", "spec.resources.node.cpu", "troubleshooting.md#a-busy-machine"));
    }
}
