package io.omnisql.operator.reconcile.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.backup.Summary;
import io.omnisql.operator.plan.backup.BackupReport;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class BackupAnswersTest {
    @Test
    void textsBecomeSingleLinesOfLimitedLength() {
        var problem = new Summary.Problem("c".repeat(64), "a\r\n" + "m".repeat(700));
        var answer = new Summary(true, problem, null, null, Instant.EPOCH, Duration.ZERO);

        assertThat(BackupAnswers.summary(answer).orElseThrow().problem())
                .isEqualTo(new BackupReport.Problem("c".repeat(63), "a " + "m".repeat(698)));
    }

    @Test
    void summaryNeedsTheTimeOfTheArchivedWal() {
        assertThat(BackupAnswers.summary(new Summary(true, null, null, null, null, Duration.ZERO)))
                .isEmpty();
    }
}
