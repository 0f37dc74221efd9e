package io.omnisql.postgres.log;

import static io.omnisql.postgres.log.TestLog.part;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CancelledWaitsTest {
    private static final int PAGE_BYTES = 4_096;
    private static final String TEXTS =
            part(1, "WARNING", "01000: canceling wait for synchronous replication due to user request")
                    + part(1, "DETAIL", "The transaction has already committed locally, but might not have been");
    private static final String LOCATION = part(1, "LOCATION", "SyncRepWaitForLSN, syncrep.c:1");
    private static final String RAISE = "exec_stmt_raise, pl_exec.c:1";

    private final CancelledWaits waits = new CancelledWaits();

    @Test
    void warningCountsOnceAlsoIfItsProcessRaisesTheSameNext() {
        assertThat(waits.read(TEXTS + LOCATION + TEXTS + part(1, "LOCATION", RAISE)))
                .isTrue();
        assertThat(waits.read(TEXTS + LOCATION)).isTrue();
        assertThat(waits.read(part(2, "LOG", "other"))).isFalse();
    }

    @Test
    void longWarningCountsWhereverOthersWriteIntoIt() {
        String other = TestLog.part(2, "LOCATION", RAISE);
        String start = TEXTS + part(1, "CONTEXT", "x".repeat(PAGE_BYTES));
        String rest = LOCATION.replace("Rep", other) + part(1, "LOCATION", RAISE);

        for (int at = 1; at < TEXTS.length() + 10; at++) {
            assertThat(new CancelledWaits().read(start.substring(0, at) + other + start.substring(at) + rest))
                    .as("at %d", at)
                    .isTrue();
        }
    }

    @Test
    void readMayEndWithinTheWords() {
        for (int at = 1; at < LOCATION.length(); at++) {
            boolean isInFirst = waits.read(LOCATION.substring(0, at));
            assertThat(waits.read(LOCATION.substring(at))).as("at %d", at).isNotEqualTo(isInFirst);
        }
    }

    @Test
    void quotedOrRaisedWarningDoesNotCount() {
        assertThat(waits.read(part(1, "STATEMENT", TEXTS + LOCATION))).isFalse();
        assertThat(waits.read(TEXTS + part(1, "CONTEXT", "at RAISE") + part(1, "LOCATION", RAISE)))
                .isFalse();
    }
}
