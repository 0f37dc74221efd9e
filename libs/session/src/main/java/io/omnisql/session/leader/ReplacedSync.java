package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Outbox;
import io.vertx.core.buffer.Buffer;

/**
 * Ends one request within a transaction block with a FunctionCall in place of its Sync. Both are answered with ReadyForQuery, so the call
 * costs no exchange of its own. Event loop only.
 */
final class ReplacedSync {
    /** Its answer marks the end of the client's answers. After an error before that, PostgreSQL skips the call and waits for a Sync. */
    private static final Buffer END_MARK = FrontendMessage.close('P', "omnisql:none");

    private final Buffer call;
    private final Outbox toPostgres;
    private int unansweredCloses;
    private boolean isSent;
    private boolean hasFailed;
    private boolean hasResult;

    ReplacedSync(Buffer call, Outbox toPostgres) {
        this.call = call;
        this.toPostgres = toPostgres;
    }

    /** Passes on a frame of the request. */
    void request(Frames frame) {
        if (frame.type() == 'S' && !hasFailed) {
            isSent = true;
            unansweredCloses++;
            toPostgres.add(END_MARK);
            toPostgres.add(call);
        } else {
            unansweredCloses += frame.type() == 'C' && frame.isFirst() ? 1 : 0;
            frame.passTo(toPostgres);
        }
    }

    /** Sees each frame of the answer. Returns true for those that are not the client's. */
    boolean take(Frames frame) {
        if (frame.type() == 'E' && frame.isFirst()) {
            hasFailed = true;
            if (isSent && unansweredCloses > 0) {
                toPostgres.add(FrontendMessage.SYNC);
            }
        }
        hasResult |= frame.type() == 'V';
        return frame.type() == 'V' || (frame.type() == '3' && --unansweredCloses == 0 && isSent);
    }

    /** Whether the function has run. */
    boolean hasResult() {
        return hasResult;
    }
}
