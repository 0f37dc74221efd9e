package io.omnisql.session.server;

import io.omnisql.session.wire.Link;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;

/** A gateway's link to a member. It counts as running from a request until the first bytes of the answer. Event loop only. */
final class CountedLink implements Link {
    private final Link member;
    private final AtomicInteger running;
    private boolean isRunning;
    private boolean isClosed;

    CountedLink(Link member, AtomicInteger running) {
        this.member = member;
        this.running = running;
    }

    @Override
    public void listen(Listener listener) {
        member.listen(new Listener() {
            @Override
            public void received(Buffer bytes) {
                setRunning(false);
                listener.received(bytes);
            }

            @Override
            public void drained() {
                listener.drained();
            }

            @Override
            public void closed() {
                end();
                listener.closed();
            }
        });
    }

    @Override
    public void write(Buffer bytes) {
        setRunning(!isClosed);
        member.write(bytes);
    }

    @Override
    public boolean isFull() {
        return member.isFull();
    }

    @Override
    public long heldBytes() {
        return member.heldBytes();
    }

    @Override
    public void setPaused(boolean isPaused) {
        member.setPaused(isPaused);
    }

    @Override
    public void close() {
        end();
        member.close();
    }

    private void end() {
        isClosed = true;
        setRunning(false);
    }

    private void setRunning(boolean now) {
        if (now != isRunning) {
            isRunning = now;
            running.addAndGet(now ? 1 : -1);
        }
    }
}
