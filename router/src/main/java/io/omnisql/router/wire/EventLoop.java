package io.omnisql.router.wire;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/**
 * A scheduler of virtual threads whose carrier also polls their sockets. So blocking code needs no switch of platform threads for a message.
 * Thread-safe.
 */
final class EventLoop implements Executor {
    /** The loop that runs the current thread. */
    static final ScopedValue<EventLoop> CURRENT = ScopedValue.newInstance();

    private static final Logger LOG = Logger.getLogger(EventLoop.class);
    private static final int TASKS_PER_POLL_MAX = 256;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Selector selector;

    /** At most one for each virtual thread. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private volatile Carrier carrier = new Carrier();

    EventLoop() throws IOException {
        selector = Selector.open();
    }

    void start() {
        carrier.thread.start();
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!Thread.currentThread().equals(carrier.thread)) {
            selector.wakeup();
        }
    }

    /** The key has no interest yet. It needs a {@link PolledChannel} as its attachment before it gets one. */
    SelectionKey register(SocketChannel channel) throws IOException {
        return channel.configureBlocking(false).register(selector, 0);
    }

    /**
     * Starts another carrier if the present one has made no step since the last call, although it has work. Its task may compute, or wait
     * in native code, even for a lock of another thread of this loop. It ends after that task. Only one thread may call this.
     */
    void replaceStuckCarrier() {
        if (carrier.isStuck()) {
            carrier = new Carrier();
            start();
        }
    }

    private final class Carrier {
        private final Thread thread =
                Thread.ofPlatform().name("event-loop").daemon().unstarted(this::run);
        private final AtomicLong steps = new AtomicLong();
        private volatile boolean isPolling;

        /** The steps at the last check; -1 if it had no work then. */
        private long checkedSteps = -1;

        boolean isStuck() {
            long before = checkedSteps;
            checkedSteps = isPolling && tasks.isEmpty() ? -1 : steps.get();
            return before >= 0 && before == checkedSteps;
        }

        private void run() {
            while (runTasks()) {
                poll();
            }
            selector.wakeup(); // It may have taken a wake-up that was meant for its successor.
        }

        /** Returns false if it has been replaced. */
        private boolean runTasks() {
            for (int i = 0; i < TASKS_PER_POLL_MAX && equals(carrier); i++) {
                steps.incrementAndGet();
                Runnable task = tasks.poll();
                if (task == null) {
                    break;
                }
                task.run();
            }
            return equals(carrier);
        }

        private void poll() {
            isPolling = true;
            try {
                int _ = tasks.isEmpty() ? selector.select(EventLoop::wake) : selector.selectNow(EventLoop::wake);
            } catch (IOException e) {
                LOG.error("The sockets cannot be polled", e);
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            } finally {
                isPolling = false;
            }
        }
    }

    private static void wake(SelectionKey key) {
        if (key.attachment() instanceof PolledChannel channel) {
            channel.wakeReady();
        }
    }
}
