package io.omnisql.router.commit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AgedTransactionsTest {
    @Test
    void transactionIsOldOnlyAfterTheRouterHasWaitedItself() {
        var transactions = new AgedTransactions();
        long kept = Decision.KEPT.toNanos();

        assertThat(transactions.before(100, 0)).isEmpty();
        assertThat(transactions.before(200, kept - 1)).isEmpty();
        assertThat(transactions.before(300, kept)).hasValue(100);
        assertThat(transactions.before(400, 2 * kept - 1)).hasValue(100);
        assertThat(transactions.before(500, 2 * kept)).hasValue(300);
    }
}
