package io.omnisql.postgres.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/** The system calls for which Java has no API. */
public final class Posix {
    static final int SIGINT = 2;
    static final int SIGQUIT = 3;
    static final int SIGUSR1 = 10;
    static final int SIGSTOP = 19;

    private static final int READ_ONLY = 0;
    private static final int READ_AND_WRITE = 2;
    private static final int F_SETPIPE_SZ = 1031;
    private static final int F_GETPIPE_SZ = 1032;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int OWNER_READS_AND_WRITES = 0600;
    private static final int OTHERS_RIGHTS = 0077;
    private static final MethodHandle KILL = function("kill", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
    private static final MethodHandle MKFIFO = function("mkfifo", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private static final MethodHandle OPEN = function("open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private static final MethodHandle SYNCFS = function("syncfs", ValueLayout.JAVA_INT);
    private static final MethodHandle FADVISE = function(
            "posix_fadvise", ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT);
    private static final MethodHandle CLOSE = function("close", ValueLayout.JAVA_INT);

    private Posix() {}

    /** Sets the umask, so that new files and folders of this process are accessible only to its user. */
    public static void createPrivateFiles() {
        try {
            int _ = (int) function("umask", ValueLayout.JAVA_INT).invokeExact(OTHERS_RIGHTS);
        } catch (Throwable e) { // The function cannot fail.
            throw new IllegalStateException("umask cannot be called", e);
        }
    }

    /** A function of the C library that returns an int. */
    static MethodHandle function(String name, MemoryLayout... arguments) {
        return function(name, FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }

    @SuppressWarnings("restricted")
    static MethodHandle function(String name, FunctionDescriptor type) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    static void close(int descriptor) {
        try {
            int _ = (int) CLOSE.invokeExact(descriptor);
        } catch (Throwable e) { // The function reports errors by its result.
            throw new IllegalStateException("close cannot be called", e);
        }
    }

    /** Sends a signal. Does nothing if the process has ended. */
    static void signal(ProcessHandle process, int signal) {
        try {
            if (process.isAlive()) {
                int _ = (int) KILL.invokeExact((int) process.pid(), signal);
            }
        } catch (Throwable e) { // The function reports errors by its result.
            throw new IllegalStateException("kill cannot be called", e);
        }
    }

    /** Writes all changed files in the file system of this folder to disk; false if that failed. Their own flushes still get the errors. */
    static boolean syncFileSystem(Path folder) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(folder.toString()), READ_ONLY);
            if (descriptor < 0) {
                return false;
            }
            int result = (int) SYNCFS.invokeExact(descriptor);
            close(descriptor);
            return result == 0;
        } catch (Throwable e) { // The functions report errors by their results.
            throw new IllegalStateException("syncfs cannot be called", e);
        }
    }

    /** Advises the kernel to start writing a file to disk, and to drop from its cache what it has written. Failures are ignored. */
    public static void evict(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), READ_ONLY);
            if (descriptor >= 0) {
                int _ = (int) FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
                close(descriptor);
            }
        } catch (Throwable e) { // The functions report errors by their results.
            throw new IllegalStateException("posix_fadvise cannot be called", e);
        }
    }

    /** Asks for this capacity, in bytes, for a named pipe that is open. Returns the capacity that it has then; -1 if that is unknown. */
    static int enlargePipe(Path path, int bytes) {
        try (Arena arena = Arena.ofConfined()) {
            MethodHandle fcntl = function("fcntl", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
            int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), READ_AND_WRITE);
            if (descriptor < 0) {
                return -1;
            }
            int _ = (int) fcntl.invokeExact(descriptor, F_SETPIPE_SZ, bytes);
            int capacity = (int) fcntl.invokeExact(descriptor, F_GETPIPE_SZ, 0);
            close(descriptor);
            return capacity;
        } catch (Throwable e) { // The functions report errors by their results.
            throw new IllegalStateException("fcntl cannot be called", e);
        }
    }

    /** Creates a named pipe unless it exists, and opens it for reading and writing, which never waits for the other side. */
    static RandomAccessFile openPipe(Path path) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int _ = (int) MKFIFO.invokeExact(arena.allocateFrom(path.toString()), OWNER_READS_AND_WRITES);
        } catch (Throwable e) { // The function reports errors by its result.
            throw new IllegalStateException("mkfifo cannot be called", e);
        }
        if (!Files.exists(path) || Files.isRegularFile(path)) {
            throw new IOException("The named pipe " + path + " cannot be created");
        }
        return new RandomAccessFile(path.toFile(), "rw");
    }
}
