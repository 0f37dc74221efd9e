package io.omnisql.session;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.login.Startup;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.session.request.Errors;
import io.omnisql.session.wire.Link;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The client's end of a session within this process. It has no back pressure, so the client limits itself. Thread-safe. */
public final class LocalSession {
    private final SessionRegistry registry;
    private final Context loop;
    private final Link.Listener receiver;
    private final Session session;
    private final CompletableFuture<LocalSession> opened = new CompletableFuture<>();
    private volatile @Nullable NodeId answeredBy;

    LocalSession(Shared shared, Context loop, Startup startup, Link.Listener receiver) {
        this.registry = shared.registry();
        this.loop = loop;
        this.receiver = receiver;
        this.session = new Session(shared, loop, new ToClient(), startup, true);
    }

    CompletionStage<LocalSession> open() {
        boolean _ = registry.add(session);
        loop.runOnContext(ignored -> session.open(Buffer.buffer(0)));
        return opened;
    }

    /** Sends complete frontend messages. */
    public void send(Buffer messages) {
        loop.runOnContext(ignored -> session.received(messages));
    }

    /** Cancels the running request, like a CancelRequest. */
    public void cancel() {
        loop.runOnContext(ignored -> {
            var _ = session.cancel();
        });
    }

    /** The node whose PostgreSQL gave the latest answer; null if there is none. */
    public @Nullable NodeId answeredBy() {
        return answeredBy;
    }

    /** Ends the session. */
    public void close() {
        loop.runOnContext(ignored -> session.closed());
    }

    private final class ToClient implements Link {
        private SqlError refusal = Errors.STOPPING;

        @Override
        public void listen(Listener listener) {}

        @Override
        public void write(Buffer bytes) {
            if (opened.isDone()) {
                answeredBy = session.state().lastNode();
                receiver.received(bytes);
                return;
            }
            Frames greeting = Frames.of(bytes);
            while (greeting.next()) {
                if (greeting.type() == 'E') {
                    refusal = BackendMessage.toError(greeting.bytes());
                } else if (greeting.type() == 'Z') {
                    opened.complete(LocalSession.this);
                }
            }
        }

        @Override
        public boolean isFull() {
            return false;
        }

        @Override
        public void setPaused(boolean isPaused) {}

        @Override
        public void close() {
            if (!opened.completeExceptionally(new PostgresError(refusal))) {
                receiver.closed();
            }
        }
    }
}
