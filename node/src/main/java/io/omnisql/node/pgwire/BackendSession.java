package io.omnisql.node.pgwire;

import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.sql.SessionSettings;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import org.jboss.logging.Logger;

/**
 * A client's own session in this node's PostgreSQL. Messages that PostgreSQL sends without a request go to the client. Reads from each
 * side only as fast as the other side accepts the bytes. Event loop only.
 */
final class BackendSession implements BackendLink.Listener {
    private static final Logger LOG = Logger.getLogger(BackendSession.class);

    private final PgSession session;
    private final BackendLink link;
    private boolean isGone;

    /** @param toPostgres a new connection, on which nothing was sent yet */
    BackendSession(PgSession session, NetSocket toPostgres) {
        this.session = session;
        this.link = new BackendLink(toPostgres, this, session.parts().settings().isReader());
        toPostgres.handler(chunk -> {
            try {
                link.received(chunk);
            } catch (RuntimeException e) {
                session.broken(e);
            }
        });
        toPostgres.exceptionHandler(failure -> LOG.debugf("PostgreSQL socket failed: %s", failure.getMessage()));
        toPostgres.closeHandler(ignored -> gone());
    }

    BackendLink link() {
        return link;
    }

    /** Whether PostgreSQL has ended the session. */
    boolean isGone() {
        return isGone;
    }

    /** Whether the send buffer to PostgreSQL is full. */
    boolean isFull() {
        return link.socket().writeQueueFull();
    }

    /** Sends the added bytes. If the send buffer is then full, reading from the client resumes when the buffer has drained. */
    void flush() {
        link.flush();
        if (isFull()) {
            link.socket().drainHandler(ignored -> session.regulateClient());
        }
    }

    /** Ends the session. First cancels a running statement, because no client waits for its result. */
    void close() {
        if (isGone) {
            return;
        }
        if (!link.owesNothing()) {
            session.cancelStatement();
        }
        link.terminate();
    }

    private void gone() {
        isGone = true;
        link.closed();
        session.backendLost();
    }

    @Override
    public void unasked(ByteBuffer message) {
        session.reply(message);
    }

    @Override
    public void parameterStatus(String name, String value) {
        var refused = SessionSettings.lexicalRefusal(name, value);
        if (refused
                != null) { // A function has set it. The next text could contain a COMMIT that the node does not see.
            session.fatal(SqlError.withHint(refused.sqlState(), refused.reason(), refused.hint()));
            link.terminate();
        } else if (name.equals("default_transaction_read_only") && value.equals("off")) {
            session.state().readOnlyWasSwitchedOff();
        } else if (session.isOpen()) {
            session.state().touched();
        }
    }

    @Override
    public void chunkEnded() {
        if (link.owesNothing()) {
            session.router().answered();
        }
        session.flushClient();
        flush();
        session.regulate(link.socket());
    }
}
