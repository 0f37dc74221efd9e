package io.omnisql.node.cluster.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.campaign.feature.FeatureKind;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final List<Plan> PLANS =
            LongStream.range(1, 150).mapToObj(Plan::of).toList();

    @Test
    void seedDecidesThePlan() {
        assertThat(Plan.of(1)).isEqualTo(PLANS.getFirst());
        assertThat(PLANS).extracting(Plan::faults).doesNotHaveDuplicates();
    }

    @Test
    void consecutiveSeedsBringEachFeatureTogetherWithEachOtherAndWithEachFault() {
        for (FeatureKind feature : FeatureKind.values()) {
            List<Plan> with = PLANS.stream()
                    .filter(plan -> plan.features().contains(feature))
                    .toList();

            assertThat(with).hasSizeLessThan(PLANS.size());
            assertThat(with).flatMap(Plan::features).contains(FeatureKind.values());
            assertThat(with).flatMap(Plan::faults).contains(Fault.values());
        }
    }
}
