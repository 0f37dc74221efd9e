package io.omnisql.postgres.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Wakes one thread when a file of a folder is written, by Linux's inotify. The JDK's WatchService passes each event through a second
 * thread, for which a commit would wait.
 */
public final class FolderWatch implements AutoCloseable {
    private static final int IN_MODIFY = 0x2;
    private static final int IN_CLOEXEC = 0x80000;
    private static final int IN_ONLYDIR = 0x1000000;
    private static final int IN_DONT_FOLLOW = 0x2000000;
    private static final long EVENT_BYTES = 4 << 10;

    private static final MethodHandle INIT = Posix.function("inotify_init1", JAVA_INT);
    private static final MethodHandle ADD = Posix.function("inotify_add_watch", JAVA_INT, ADDRESS, JAVA_INT);
    private static final MethodHandle REMOVE = Posix.function("inotify_rm_watch", JAVA_INT, JAVA_INT);
    private static final MethodHandle READ =
            Posix.function("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));

    private final MemorySegment events = Arena.ofAuto().allocate(EVENT_BYTES);
    private final int descriptor;
    private final int watch;
    private volatile boolean isCancelled;

    FolderWatch(Path folder) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            descriptor = (int) INIT.invokeExact(IN_CLOEXEC);
            watch = (int) ADD.invokeExact(
                    descriptor, arena.allocateFrom(folder.toString()), IN_MODIFY | IN_ONLYDIR | IN_DONT_FOLLOW);
        } catch (Throwable e) { // The functions report errors by their results.
            throw new IllegalStateException("inotify cannot be called", e);
        }
        if (watch < 0) {
            Posix.close(descriptor);
            throw new IOException(
                    folder + " cannot be watched: it is no plain folder, or a limit in fs.inotify is reached");
        }
    }

    /** Waits until a file has been written since the last call; it may return earlier. Returns false after {@link #cancel}. */
    public boolean await() {
        try {
            if (!isCancelled) {
                long _ = (long) READ.invokeExact(descriptor, events, EVENT_BYTES);
            }
            return !isCancelled;
        } catch (Throwable e) { // The function reports errors by its result.
            throw new IllegalStateException("read cannot be called", e);
        }
    }

    /** Ends the wait, by the event that the removal of a watch causes. Any thread. */
    public synchronized void cancel() {
        try {
            if (!isCancelled) {
                isCancelled = true;
                int _ = (int) REMOVE.invokeExact(descriptor, watch);
            }
        } catch (Throwable e) { // The function reports errors by its result.
            throw new IllegalStateException("inotify cannot be called", e);
        }
    }

    /** Must be called once, by the thread that waits. */
    @Override
    public void close() {
        cancel();
        Posix.close(descriptor);
    }
}
