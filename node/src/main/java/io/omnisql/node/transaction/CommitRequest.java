package io.omnisql.node.transaction;

import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.sql.RequestId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's request to commit.
 *
 * @param isKeyed whether the client supplied an idempotency key
 * @param results the results of a statement outside a transaction block, for repetitions of the request. Large ones are not kept
 * @param gid the name in PREPARE TRANSACTION; null for COMMIT
 */
public record CommitRequest(
        RequestId requestId,
        boolean isKeyed,
        String sessionUser,
        List<StatementResult> results,
        Duration timeout,
        @Nullable String gid) {
    /** Results up to this size are recorded for every request. */
    public static final int RESULT_BYTES_MAX = 1 << 10;
    /** Results up to this size are recorded for requests with an idempotency key. */
    public static final int KEYED_RESULT_BYTES_MAX = 1 << 20;

    public CommitRequest {
        results = bytes(results) <= (isKeyed ? KEYED_RESULT_BYTES_MAX : RESULT_BYTES_MAX)
                ? List.copyOf(results)
                : List.of();
    }

    /** A request for COMMIT. */
    public CommitRequest(
            RequestId requestId, boolean isKeyed, String sessionUser, List<StatementResult> results, Duration timeout) {
        this(requestId, isKeyed, sessionUser, results, timeout, null);
    }

    private static long bytes(List<StatementResult> results) {
        return results.stream().mapToLong(result -> result.wire().length).sum();
    }
}
