package io.omnisql.postgres.server;

import io.omnisql.base.file.DurableFile;
import io.omnisql.base.settings.PostgresVersion;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Runs PostgreSQL's programs as child processes of the node. */
final class EmbeddedPrograms implements Programs {
    private static final Logger LOG = Logger.getLogger(EmbeddedPrograms.class);
    private static final Duration INITDB_MAX = Duration.ofMinutes(5);
    private static final Duration REWIND_MAX = Duration.ofHours(6);
    private static final long IMMEDIATE_SECONDS_MAX = 2;
    private static final int OUTPUT_CHARS_MAX = 2_000;

    /** The programs start in the data folder and refer to it by this name, because their user may have no access to the folders above. */
    private static final String DATA = "/proc/self/cwd";

    /** They override what the owner of a database has set. */
    private static final String UPGRADE_OPTIONS =
            "-c role=none -c search_path=pg_catalog -c event_triggers=off -c local_preload_libraries="
                    + " -c default_transaction_read_only=off -c statement_timeout=0 -c transaction_timeout=0 -c idle_session_timeout=0";

    private final PostgresBinaries binaries;
    private final DataFolder files;
    private final ProcessUser user;
    private final Path socketFolder;
    private @Nullable Process postgres;
    private @Nullable Closeable postmasterPipe;

    EmbeddedPrograms(PostgresBinaries binaries, DataFolder files, ProcessUser user, Path socketFolder)
            throws IOException {
        this.binaries = binaries;
        this.files = files;
        this.user = user;
        this.socketFolder = socketFolder;
        binaries.check(user);
        Folders.createPrivate(files.folder());
        user.letThrough(files.folder());
        Folders.createForSockets(socketFolder, user);
    }

    @Override
    public PostgresVersion version() {
        return binaries.version();
    }

    @Override
    public Path logPipe() {
        return files.folder().resolve("log.pipe");
    }

    @Override
    public ServerLog.Sink logSink() throws IOException {
        return new LogFile(files.folder().resolve("log"));
    }

    @Override
    public void initialise() throws IOException {
        Path fresh = files.folder().resolve("pgdata.initialising");
        Folders.delete(fresh);
        Folders.createPrivate(fresh);
        user.giveToInitdb(fresh);
        List<String> initdb = List.of(
                binaries.program("initdb"),
                "--pgdata=" + DATA,
                "--username=" + Names.SUPERUSER,
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C",
                "--lc-ctype=C.UTF-8",
                "--locale-provider=builtin",
                "--builtin-locale=C.UTF-8",
                "--data-checksums",
                "--no-instructions");
        run("initdb", process(fresh, user.initdbCommand(initdb)), INITDB_MAX);
        user.give(fresh);
        Files.move(fresh, files.data(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.force(files.folder());
    }

    @Override
    public void start() throws IOException {
        user.give(files.data());
        postgres = onData(List.of(binaries.program("postgres"), "-D", DATA))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logPipe().toFile()))
                .start();
        releasePostmasterPipe();
        try {
            postmasterPipe = PostmasterPipe.hold(postgres);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while PostgreSQL started", e);
        }
    }

    private void releasePostmasterPipe() throws IOException {
        if (postmasterPipe != null) {
            postmasterPipe.close();
            postmasterPipe = null;
        }
    }

    @Override
    public boolean isRunning() {
        return postgres != null && postgres.isAlive();
    }

    @Override
    public void signalPromotion() {
        signal(Posix.SIGUSR1);
    }

    @Override
    public void signalShutdown() {
        signal(Posix.SIGINT);
    }

    private void signal(int signal) {
        if (postgres != null) {
            Posix.signal(postgres.toHandle(), signal);
        }
    }

    @Override
    public void kill() throws IOException {
        signal(Posix.SIGQUIT);
        try {
            if (postgres != null && !postgres.waitFor(IMMEDIATE_SECONDS_MAX, TimeUnit.SECONDS)) {
                postgres.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while PostgreSQL stopped", e);
        }
        OrphanedProcesses.kill(files.data());
        releasePostmasterPipe();
        postgres = null;
    }

    @Override
    public boolean canRewind() {
        return Files.isExecutable(Path.of(binaries.program("pg_rewind")));
    }

    @Override
    public boolean hasContrib(String library) {
        return binaries.hasLibrary(library);
    }

    @Override
    public void rewind(int port) throws IOException {
        // pg_rewind turns the other timeouts off itself.
        String source = "--source-server=" + ServerSettings.connection(socketFolder, port)
                + " options=--idle_session_timeout=0";
        run("pg_rewind", onData(List.of(binaries.program("pg_rewind"), "--target-pgdata=" + DATA, source)), REWIND_MAX);
    }

    @Override
    public Optional<Path> folder() {
        return Optional.of(binaries.folder());
    }

    /** pg_upgrade needs a user with a name, as initdb does. It inherits both data folders as descriptors, for the reason of {@link #DATA}. */
    @Override
    public void upgrade(PgUpgrade.Mode mode, Optional<Path> oldPrograms) throws IOException {
        requireInstalled(binaries.folder(), "pg_upgrade", "--programs");
        requireInstalled(oldPrograms.orElseThrow(), "pg_controldata", "--old-programs");
        Path oldData = files.folder().resolve(mode.oldData).normalize();
        Path work = files.folder().resolve("work");
        Folders.delete(work);
        Folders.createPrivate(work);
        for (Path folder : List.of(oldData, files.data(), work)) {
            user.giveToInitdb(folder);
        }
        user.shareWithInitdb(socketFolder);
        var command = new ArrayList<>(List.of("sh", "-c", "exec 3<\"$1\" 4<\"$2\" && shift 2 && exec \"$@\"", "sh"));
        command.addAll(List.of(oldData.toString(), files.data().toString()));
        command.addAll(user.initdbCommand(List.of(
                "setpriv",
                "--pdeathsig=KILL",
                binaries.program("pg_upgrade"),
                "--" + mode.option(),
                "--old-bindir=" + oldPrograms.orElseThrow(),
                "--old-datadir=/proc/self/fd/3",
                "--new-datadir=/proc/self/fd/4",
                "--old-port=" + PgUpgrade.OLD_PORT,
                "--socketdir=" + socketFolder,
                "--username=" + Names.SUPERUSER,
                "--jobs=2")));
        ProcessBuilder builder = process(work, command);
        builder.environment().put("PGOPTIONS", UPGRADE_OPTIONS);
        try {
            run("pg_upgrade", builder, mode.timeout);
        } finally {
            Folders.createForSockets(socketFolder, user);
        }
    }

    private static void requireInstalled(Path folder, String program, String option) throws IOException {
        if (!Files.isExecutable(folder.resolve(program))) {
            throw new IOException(folder + " has no program " + program
                    + ". Name a complete installation of PostgreSQL with " + option);
        }
    }

    /** The kernel sends the program SIGQUIT when the thread that started it ends. */
    private ProcessBuilder onData(List<String> program) {
        var command = new ArrayList<>(List.of("setpriv", "--pdeathsig=QUIT"));
        command.addAll(program);
        return process(files.data(), user.command(command));
    }

    private static ProcessBuilder process(Path workingFolder, List<String> command) {
        var builder =
                new ProcessBuilder(command).directory(workingFolder.toFile()).redirectErrorStream(true);
        // The node's environment may contain secrets, and SQL can read the environment of PostgreSQL.
        builder.environment().keySet().retainAll(List.of("PATH", "LD_LIBRARY_PATH"));
        return builder;
    }

    private void run(String name, ProcessBuilder builder, Duration timeout) throws IOException {
        Path output = files.folder().resolve(name + ".log");
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            if (!process.waitFor(timeout)) {
                throw new IOException(name + " did not end within " + timeout.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while " + name + " ran", e);
        } finally {
            ProcessTree.kill(process);
        }
        if (process.exitValue() != 0) {
            String text = Files.readString(output, StandardCharsets.ISO_8859_1).strip();
            throw new IOException(name + " failed: " + text.substring(Math.max(0, text.length() - OUTPUT_CHARS_MAX)));
        }
    }

    @Override
    public void close() throws IOException {
        releasePostmasterPipe();
        Files.deleteIfExists(logPipe());
        try {
            Files.deleteIfExists(socketFolder);
        } catch (DirectoryNotEmptyException notOnlyOurs) {
            LOG.debugf("The folder of the sockets stays: folder=%s", socketFolder);
        }
    }
}
