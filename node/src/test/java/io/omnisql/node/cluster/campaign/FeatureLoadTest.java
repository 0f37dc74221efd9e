package io.omnisql.node.cluster.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FeatureLoadTest {
    @Test
    void manualListsTheErrorsOfAFailoverButNoInternalError() throws IOException {
        assertThat(FeatureLoad.listedErrors())
                .contains("40001", "40003", "57P01", "57P03")
                .doesNotContain("XX000", "23505");
    }
}
