package io.omnisql.session.execution;

import io.omnisql.postgres.protocol.SqlError;
import io.vertx.core.buffer.Buffer;

/** The session, as its running request sees it. */
public interface RequestOwner extends EventLoop {
    /** The answer is complete apart from ReadyForQuery, which is due if the request has had its Sync or was a Query. */
    void requestEnded(Transaction transaction, boolean isReadyDue, boolean hasFailed);

    /** Whether this very request is still on the thin path. */
    boolean isPassing(ThinRequest thin);

    /** The answer includes ReadyForQuery. */
    void thinRequestEnded(ThinRequest thin, Buffer answer);

    /** Ends the session with a FATAL error. */
    void end(SqlError error);

    /** Ends the session without a message. */
    void close();
}
