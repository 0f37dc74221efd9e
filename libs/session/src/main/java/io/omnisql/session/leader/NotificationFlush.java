package io.omnisql.session.leader;

import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Outbox;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes one round trip to an idle backend. PostgreSQL sends the notifications that it was told of before ReadyForQuery, so a {@link Control.Heard}
 * can take the place of that. It sees only the messages outside the client's requests. Event loop only.
 */
final class NotificationFlush {
    private record Running(long index, CompletableFuture<Void> done) {}

    private final Outbox toPostgres;
    private final Outbox toClient;

    /** The ReadyForQuery messages that are due for the startup and for statements of the client's node. */
    private int due = 1;

    private boolean isWithinRequest;
    private @Nullable Running running;

    NotificationFlush(Outbox toPostgres, Outbox toClient) {
        this.toPostgres = toPostgres;
        this.toClient = toClient;
    }

    /** Takes note of a frame for the backend. */
    void request(Frames frame) {
        isWithinRequest = !frame.isLast() || "SQF".indexOf(frame.type()) < 0;
        due += isWithinRequest ? 0 : 1;
    }

    /** Begins the round trip if it can. In any case {@code done} completes. */
    void begin(long index, CompletableFuture<Void> done) {
        if (isWithinRequest || running != null) {
            done.complete(null);
        } else {
            running = new Running(index, done);
            toPostgres.add(FrontendMessage.SYNC);
        }
    }

    /** Whether further requests must wait. */
    boolean isRunning() {
        return running != null;
    }

    /** Returns true for the frame that ends the round trip, which is not the client's. */
    boolean take(Frames frame) {
        if (frame.type() != 'Z') {
            return false;
        }
        if (due > 0 || running == null) {
            due = Math.max(0, due - 1);
            return false;
        }
        toClient.add(new Control.Heard(running.index).encode());
        close();
        return true;
    }

    /** Gives the round trip up. */
    void close() {
        Running ended = running;
        running = null;
        if (ended != null) {
            ended.done.complete(null);
        }
    }
}
