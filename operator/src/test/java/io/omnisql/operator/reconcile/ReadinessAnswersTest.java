package io.omnisql.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.omnisql.admin.Readiness;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessAnswersTest {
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
        var answer = new YAMLMapper().readTree("checks: [{name: node, data: {%s}}]".formatted(data));

        assertThat(ReadinessAnswers.of(Readiness.of(answer)).takesWrites()).isEqualTo(expected);
    }
}
