package io.omnisql.router.wire;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Makes the threads that serve clients. */
public final class ClientThreads {
    private static final Logger LOG = Logger.getLogger(ClientThreads.class);
    private static final String NAME = "client";

    /** One client delays the others of its loop for at most twice this time. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private ClientThreads() {}

    /**
     * Virtual threads on this many {@link EventLoop}s, which run until the process ends. The JDK has no public way to choose their
     * scheduler. Where its internal one is closed or missing, they are platform threads.
     */
    public static ThreadFactory onLoops(int count) throws IOException {
        try {
            Constructor<?> builder = Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                    .getDeclaredConstructor(Executor.class);
            builder.setAccessible(true);
            return onLoops(count, builder);
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            LOG.warnf(
                    "Each client gets a platform thread, which is slower. Use JDK 25 with --add-opens=java.base/java.lang=ALL-UNNAMED: cause=%s",
                    e.getClass().getSimpleName());
            return Thread.ofPlatform().name(NAME).daemon().factory();
        }
    }

    private static ThreadFactory onLoops(int count, Constructor<?> builder)
            throws IOException, ReflectiveOperationException {
        List<EventLoop> loops = new ArrayList<>();
        List<ThreadFactory> factories = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var loop = new EventLoop();
            ThreadFactory virtual =
                    ((Thread.Builder) builder.newInstance(loop)).name(NAME).factory();
            loops.add(loop);
            factories.add(task -> virtual.newThread(
                    () -> ScopedValue.where(EventLoop.CURRENT, loop).run(task)));
        }
        loops.forEach(EventLoop::start);
        Thread.ofPlatform().name("loop-watchdog").daemon().start(() -> watch(loops));
        var made = new AtomicInteger();
        return task ->
                factories.get(Math.floorMod(made.getAndIncrement(), count)).newThread(task);
    }

    private static void watch(List<EventLoop> loops) {
        while (true) {
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            loops.forEach(EventLoop::replaceStuckCarrier);
        }
    }
}
