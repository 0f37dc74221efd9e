package io.omnisql.node.apply;

import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.CommitRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The outcome of a command.
 *
 * @param results empty if they were not kept, because they are large and no client waits for them
 * @param digest the same on every replica
 * @param isKeyed whether the client supplied an idempotency key, so that larger results are recorded too
 */
record CommandOutcome(RequestId requestId, long slot, List<StatementResult> results, long digest, boolean isKeyed) {
    /** The outcome of a failed command, which had no effect: the results before the failed statement, then the error. */
    static CommandOutcome failed(DecidedCommand command, List<StatementResult> before, Failure failure) {
        var results = new ArrayList<StatementResult>(before);
        results.add(failure.result());
        boolean isKeyed = command.envelope().hasIdempotencyKey();
        return new CommandOutcome(command.requestId(), command.slot(), results, ResultDigest.FAILED, isKeyed);
    }

    /** The answer for the client: the results, or an error that says that they were not kept. */
    List<StatementResult> reported() {
        return results.isEmpty() ? Refusal.resultNotKept() : results;
    }

    /** The SQLSTATE with which the command failed, or an empty string. */
    String sqlState() {
        String last = results.isEmpty() ? null : results.getLast().sqlState();
        return last == null ? "" : last;
    }

    /** Whether the ledger stores the results. */
    boolean isRecorded() {
        long bytes = 0;
        for (StatementResult result : results) {
            bytes += result.wire().length;
        }
        return !results.isEmpty()
                && bytes <= (isKeyed ? CommitRequest.KEYED_RESULT_BYTES_MAX : CommitRequest.RESULT_BYTES_MAX);
    }
}
