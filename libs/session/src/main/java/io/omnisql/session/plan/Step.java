package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.request.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What a {@link RequestMachine} wants done next. Its comment names the input that follows; without one, the request has ended. */
public sealed interface Step {
    /** Start a new attempt: {@link RequestMachine#begin}. */
    record Restart() implements Step {}

    /** The same after a loss, for which the request gets its whole timeout again. */
    record Repeat() implements Step {}

    /** Forget the attempt, of which the client has seen nothing, and go on. */
    record Discard(Step next) implements Step {}

    /** Give up the lost attempt, of which the client may have seen something, and go on. */
    record Abandon(boolean mayHaveCommitted, Step next) implements Step {}

    /**
     * Like {@link ReclaimHoldings}, and then run the recorded requests of the lost block again: {@link RequestMachine#begin}.
     *
     * @param includesRequest whether the lost primary may have run this request too
     */
    record ReplayBlock(ClientSettings recorded, Duration timeout, boolean includesRequest) implements Step {}

    /** Take the advisory locks and channels of the lost backend again: {@link RequestMachine#begin}. */
    record ReclaimHoldings() implements Step {}

    /**
     * Wait for a server, or get a target ready: {@link RequestMachine#prepared}.
     *
     * @param mayMove whether a gateway may first give the session another member for its reads
     */
    record Prepare(Plan plan, boolean mayMove, Recheck recheck) implements Step {}

    /** What a preparation must find out about a request that a lost attempt may have run. */
    enum Recheck {
        NOTHING,
        /** Whether the database has slots. */
        SLOTS,
        /** That, and whether the query calls a function that may write. */
        QUERY,
        /** The same, and its transaction must be READ ONLY. */
        READ_ONLY_QUERY
    }

    /** Open a failed block at the prepared target, because the request's ROLLBACK needs one: {@link RequestMachine#begin}. */
    record OpenFailedBlock(Plan.Run plan) implements Step {}

    /**
     * Run the request at the prepared target: {@link RequestMachine#answered}, {@link RequestMachine#lost} or {@link RequestMachine#keyedWriteLost}. If it
     * cannot be sent: {@link RequestMachine#prepared}.
     */
    record Send(Plan.Run plan) implements Step {}

    /** Pass on a later part of the running request. */
    record SendPart(Request part, Plan.Run plan) implements Step {}

    /** End the target of the running request: {@link RequestMachine#lost}. */
    record DropTarget() implements Step {}

    /** Keep the session's later blocks on the primary, with a pin unless that is null, and go on. */
    record MoveBlocks(@Nullable Pin pin, Step next) implements Step {}

    /** Look for the outcome of the lost attempt in the log: {@link RequestMachine#logged}. */
    record AskLog(Duration timeout) implements Step {}

    /** Answer with what the log has: {@link RequestMachine#answered}. */
    record AnswerFromLog() implements Step {}

    /** Find out what the request has changed in the session, and let its answer go. If the target is lost first: {@link RequestMachine#lost}. */
    record Complete() implements Step {}

    /** Give the {@link io.omnisql.session.request.FixedAnswer}. */
    record AnswerWithoutServer(boolean staysInBlock) implements Step {}

    /** Answer with an error. A block that stays has no server any more. */
    record Fail(SqlError error, boolean staysInBlock) implements Step {}

    /** Let the open block fail at its server, and answer with this error. */
    record FailBlock(SqlError error) implements Step {}

    /** Answer a request that would have used the session's idempotency key, if there is one, with an error. */
    record FailWrite(SqlError error) implements Step {}

    /** End the session with an error that tells the outcome of the request. */
    record EndSession(SqlError error) implements Step {}

    /** End the session with an error that tells nothing about the request. */
    record Terminate(SqlError error) implements Step {}

    /** End the session without a message, because the client has got only a part of one. */
    record Disconnect() implements Step {}
}
