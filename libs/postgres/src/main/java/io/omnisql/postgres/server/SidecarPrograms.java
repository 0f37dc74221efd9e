package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs PostgreSQL's programs in another container of the node's pod. Its entrypoint, {@code images/postgres/omnisql-postgres}, does
 * nothing without a request, and describes the files through which the two sides talk.
 */
final class SidecarPrograms implements Programs {
    private static final Duration POLL = Duration.ofMillis(3);

    /** The other container may be restarting. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private static final Duration INITDB_MAX = Duration.ofMinutes(5);
    private static final Duration REWIND_MAX = Duration.ofHours(6);

    private final Path control;
    private final PostgresVersion version;
    private final RandomAccessFile wake;
    private final RandomAccessFile output;

    SidecarPrograms(Path controlFolder, PostgresVersion version) throws IOException {
        this.version = version;
        this.control = Files.createDirectories(controlFolder);
        if (!state().isEmpty()) {
            checkVersion();
        }
        this.wake = Posix.openPipe(control.resolve("wake"));
        this.output = Posix.openPipe(control.resolve("output"));
    }

    @Override
    public PostgresVersion version() {
        return version;
    }

    /** The container can get another image at any time. It writes its versions before its first state; earlier images write none. */
    private void checkVersion() throws IOException {
        if (state().isEmpty()) {
            kill(); // Waits for the container.
        }
        Path file = control.resolve("version");
        String line = Files.exists(file) ? Files.readString(file).strip() : "postgres (PostgreSQL) 17.x";
        PostgresBinaries.checkVersion(line, version, "PostgreSQL's container");
    }

    @Override
    public Path logPipe() {
        return control.resolve("log");
    }

    @Override
    public ServerLog.Sink logSink() {
        return (lines, _) -> output.write(lines);
    }

    @Override
    public void initialise() throws IOException {
        checkVersion();
        Files.writeString(control.resolve("major"), version + "\n");
        runProgram("init", INITDB_MAX);
    }

    @Override
    public void start() throws IOException {
        checkVersion();
        String _ = request("run", ANSWER_MAX);
    }

    @Override
    public boolean isRunning() throws IOException {
        return state().startsWith("running ");
    }

    @Override
    public void signalPromotion() throws IOException {
        String _ = request("promote", ANSWER_MAX);
    }

    @Override
    public void signalShutdown() throws IOException {
        String _ = request("shutdown", ANSWER_MAX);
    }

    @Override
    public void kill() throws IOException {
        String _ = request("stop", ANSWER_MAX);
    }

    @Override
    public boolean canRewind() {
        return true;
    }

    @Override
    public boolean hasContrib(String library) {
        return true; // Every image has all of contrib.
    }

    @Override
    public void rewind(int port) throws IOException {
        runProgram("rewind:" + port, REWIND_MAX);
    }

    @Override
    public Optional<Path> folder() {
        return Optional.empty();
    }

    @Override
    public void upgrade(PgUpgrade.Mode mode, Optional<Path> oldPrograms) throws IOException {
        runProgram("upgrade:" + mode.option(), mode.timeout);
    }

    private void runProgram(String verb, Duration timeout) throws IOException {
        if (!request(verb, timeout).startsWith("done ")) {
            throw new IOException("The request '" + verb + "' failed; the log of PostgreSQL's container has the cause");
        }
    }

    /** Returns the state after the entrypoint has executed the request. */
    private String request(String verb, Duration timeout) throws IOException {
        String token = UUID.randomUUID().toString();
        Path fresh = control.resolve("request.new");
        Files.writeString(fresh, verb + " " + token + "\n");
        Files.move(fresh, control.resolve("request"), StandardCopyOption.ATOMIC_MOVE);
        wake.write('\n');
        long deadline = System.nanoTime() + timeout.toNanos();
        for (String state = state(); ; state = state()) {
            if (state.endsWith(token)) {
                return state;
            }
            if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                throw new IOException("PostgreSQL's container has not answered in time in " + control);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private String state() throws IOException {
        try {
            return Files.readString(control.resolve("state")).strip();
        } catch (NoSuchFileException notStartedYet) {
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        wake.close();
        output.close();
    }
}
