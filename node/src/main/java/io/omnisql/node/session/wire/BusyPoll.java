package io.omnisql.node.session.wire;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an event loop awake for a moment while the reply of one socket is due. Waking a sleeping core takes about as long as a short
 * statement. Only a peer whose recent replies came within that moment is polled for, so remote clients, slow statements and a saturated
 * machine cause no polling. Event loop only.
 */
final class BusyPoll {
    static final Duration WINDOW = Duration.ofNanos(300_000);

    /** A single slow reply, such as that to a COMMIT, does not end the polling. */
    private static final int SLOW_REPLIES_MAX = 2;

    /** On one core, polling would only delay the peer. */
    private static final boolean HAS_SPARE_CORE = Runtime.getRuntime().availableProcessors() > 1;

    private static final ThreadLocal<@Nullable Poller> POLLERS = new ThreadLocal<>();

    private final EventLoop loop;
    private int slowReplies = SLOW_REPLIES_MAX;
    private boolean isReplyDue;
    private long sentNanos;

    BusyPoll(EventLoop loop) {
        this.loop = loop;
    }

    /** Bytes were sent to the peer. */
    void sent(long nowNanos) {
        isReplyDue = true;
        sentNanos = nowNanos;
        if (HAS_SPARE_CORE && expectsQuickReply() && loop instanceof SingleThreadEventLoop own && own.inEventLoop()) {
            Poller poller = POLLERS.get();
            if (poller == null) {
                poller = new Poller(own);
                POLLERS.set(poller);
            }
            poller.await(this);
        }
    }

    /** Bytes of the peer have arrived. */
    void received(long nowNanos) {
        if (isReplyDue) {
            slowReplies = isWithinWindow(nowNanos) ? 0 : Math.min(slowReplies + 1, SLOW_REPLIES_MAX);
            isReplyDue = false;
        }
    }

    /** Whether the loop should not sleep now. */
    boolean polls(long nowNanos) {
        return isReplyDue && expectsQuickReply() && isWithinWindow(nowNanos);
    }

    private boolean expectsQuickReply() {
        return slowReplies < SLOW_REPLIES_MAX;
    }

    private boolean isWithinWindow(long nowNanos) {
        return nowNanos - sentNanos < WINDOW.toNanos();
    }

    /** Netty does not sleep while a task waits. The task is added after each turn, so that the sockets are read in between. */
    private static final class Poller implements Runnable {
        private final SingleThreadEventLoop loop;
        private final Runnable runAfterTurn;
        private @Nullable BusyPoll latest;

        Poller(SingleThreadEventLoop loop) {
            this.loop = loop;
            this.runAfterTurn = () -> loop.executeAfterEventLoopIteration(this);
        }

        void await(BusyPoll reply) {
            if (latest == null && !loop.isShuttingDown()) {
                runAfterTurn.run();
            }
            latest = reply;
        }

        @Override
        @SuppressWarnings("ThreadPriorityCheck") // The peer may be waiting for this very core.
        public void run() {
            if (latest != null && latest.polls(System.nanoTime()) && !loop.isShuttingDown()) {
                Thread.yield();
                loop.execute(runAfterTurn);
            } else {
                latest = null;
            }
        }
    }
}
