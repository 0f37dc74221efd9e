package io.omnisql.node.replication.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.replication.decided.LogPoint;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedPointsTest {
    private final AppliedPoints points = new AppliedPoints(at(100));

    private static LogPoint at(long end) {
        return new LogPoint(end / 10, 1, null, List.of(), end, end - 1);
    }

    @Test
    void logContinuesFromTheLastPointWhoseWalTheBackupHas() {
        points.add(at(200));
        points.add(at(300));

        assertThat(points.coveredBy(99)).isEmpty();
        assertThat(points.coveredBy(199)).contains(at(100));
        assertThat(points.coveredBy(299)).contains(at(200));
        assertThat(points.coveredBy(300)).contains(at(300));
    }

    @Test
    void firstPointOutlastsThoseThatAreForgotten() {
        for (int i = 0; i <= AppliedPoints.KEPT_MAX; i++) {
            points.add(at(200L + i));
        }

        assertThat(points.coveredBy(200)).contains(at(100));
        assertThat(points.coveredBy(201)).contains(at(201));
    }
}
