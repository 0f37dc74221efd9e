package io.omnisql.session.execution;

import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.plan.Plan;
import io.omnisql.session.request.PlainRequest;
import io.omnisql.session.server.Target;
import org.jspecify.annotations.Nullable;

/**
 * A request on the {@link ThinPath}.
 *
 * @param watch that of a write in autocommit mode
 */
public record ThinRequest(
        PlainRequest request,
        Transaction transaction,
        Plan.Run plan,
        Target target,
        @Nullable WatchedWrite watch,
        long sentNanos) {
    boolean isInBlock() {
        return transaction instanceof Transaction.Block;
    }
}
