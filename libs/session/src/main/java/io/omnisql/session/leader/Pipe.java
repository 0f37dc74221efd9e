package io.omnisql.session.leader;

import io.omnisql.session.memory.MemoryBudget;
import io.omnisql.session.wire.Link;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import org.jboss.logging.Logger;

/** Passes bytes between another node and its session at this node's PostgreSQL, as fast as the receiver takes them. Event loop only. */
final class Pipe {
    private static final Logger LOG = Logger.getLogger(Pipe.class);

    private final Link peer;
    private final Link session;
    private final MemoryBudget.Account memory;

    Pipe(Context loop, Link peer, Link session, MemoryBudget budget) {
        this.peer = peer;
        this.session = session;
        this.memory = budget.open(() -> loop.runOnContext(_ -> abort("it holds most of the memory for clients")));
    }

    /** Takes over both links, and passes on what the peer has sent so far. */
    void start(Buffer earlyInput) {
        var requests = new Direction(peer, session);
        session.listen(new Direction(session, peer));
        peer.listen(requests);
        requests.received(earlyInput);
    }

    private void abort(String cause) {
        LOG.warnf("Closing a session of another node: cause=%s", cause);
        close();
    }

    private void close() {
        peer.close();
        session.close();
        memory.close();
    }

    private void reportMemory() {
        memory.report(peer.heldBytes() + session.heldBytes());
    }

    private final class Direction implements Link.Listener {
        private final Link from;
        private final Link to;

        Direction(Link from, Link to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public void received(Buffer bytes) {
            try {
                if (bytes.length() > 0) {
                    to.write(bytes);
                }
                from.setPaused(to.isFull());
                reportMemory();
            } catch (RuntimeException e) {
                abort(e.toString());
            }
        }

        @Override
        public void drained() {
            to.setPaused(from.isFull());
            reportMemory();
        }

        @Override
        public void closed() {
            to.close();
            memory.close();
        }
    }
}
