package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.transaction.CommitRequest;
import org.junit.jupiter.api.Test;

class RefusalTest {
    @Test
    void errorOfACancelledCommandFitsIntoTheLedger() {
        var met = new Failure(0, "XX000", null, "x".repeat(5_000), Refusal.noCopy());

        assertThat(Refusal.cancelled(met).wire()).hasSizeLessThan(CommitRequest.RESULT_BYTES_MAX);
        assertThat(Refusal.cancelled(met).sqlState()).isEqualTo("57014");
    }
}
