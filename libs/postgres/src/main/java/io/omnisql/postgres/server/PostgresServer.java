package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.jdbc.QueryPool;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * This node's PostgreSQL. It runs only between {@link #startPrimary} or {@link #startStandby} and its end; nothing restarts it. One
 * thread controls it and must live as long as it shall run. Other threads may use its address, files and log, and open sessions.
 */
public final class PostgresServer implements AutoCloseable {
    /** The application name under which the node is the primary's only synchronous standby. */
    public static final String SYNCHRONOUS_STANDBY = "omnisql_log";

    /** The port of the socket from which a standby gets its WAL. Ports are only parts of the sockets' names. */
    public static final int SOURCE_PORT = 5433;

    /** The port of the socket through which pg_rewind reaches the primary. */
    public static final int REWIND_PORT = 5434;

    /** So many of {@code max_wal_senders} are for the node: for its stream, the previous one, a snapshot and a short command. */
    public static final int OWN_WAL_SENDERS = 4;

    static final int PORT = 5432;

    /** A standby must reconnect to the node at once. On a primary the same setting keeps the workers of subscriptions from restarting. */
    private static final Map<String, String> AS_PRIMARY = Map.of("wal_retrieve_retry_interval", WorkerRestarts.NEVER);

    /** For data that are not the cluster's: no worker may act for them, such as a subscription that confirms rows to its publisher. */
    private static final Map<String, String> WITHOUT_WORKERS =
            Map.of("autovacuum", "off", "max_logical_replication_workers", "0", "shared_preload_libraries", "");

    private static final int SOCKET_PATH_BYTES_MAX = 107;
    private static final Duration RECOVERY_MAX = Duration.ofHours(1);
    private static final Duration READING_MAX = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(5);

    private final Programs programs;
    private final DataFolder files;
    private final ProcessUser user;
    private final ConfigurationCheck check;
    private final ServerLog log;
    private final QueryPool queries;
    private final ReplayLimits limits;
    private final QuotedParameters quoted;
    private volatile ServerSettings settings;
    private Map<String, String> writtenOverrides = Map.of(); // Guarded by this.
    private volatile PrimaryTuning tuning = PrimaryTuning.NONE;

    /**
     * The settings of both kinds of PostgreSQL.
     *
     * @param folder of PostgreSQL's files; they remain when the node stops
     * @param socketFolder private folder of the unix sockets. Its path may have at most 92 bytes. If the node is root, all users must be
     *     able to enter the folders above
     * @param clientConnectionsMax maximum number of client sessions; the node's own sessions are additional
     * @param parameters PostgreSQL settings that override the node's values
     * @param quoted the form in which they count if PostgreSQL refuses them without their quotes
     * @param logsClientData whether the log has the errors of statements, the additions to messages and bound values
     */
    public record Settings(
            Path folder,
            Path socketFolder,
            int clientConnectionsMax,
            Map<String, String> parameters,
            QuotedParameters quoted,
            boolean logsClientData) {
        /** With parameters that have only one form, and without clients' data in the log. */
        public Settings(Path folder, Path socketFolder, int clientConnectionsMax, Map<String, String> parameters) {
            this(folder, socketFolder, clientConnectionsMax, parameters, QuotedParameters.NONE, false);
        }
    }

    private PostgresServer(Programs programs, DataFolder files, ProcessUser user, Settings chosen) throws IOException {
        this.programs = programs;
        this.files = files;
        this.user = user;
        this.quoted = chosen.quoted;
        this.settings = new ServerSettings(
                programs.version(),
                files,
                chosen.socketFolder.toAbsolutePath(),
                chosen.clientConnectionsMax,
                programs instanceof SidecarPrograms,
                chosen.logsClientData,
                programs.hasContrib(ServerSettings.STATEMENT_COUNTERS),
                Map.copyOf(chosen.parameters));
        this.limits = new ReplayLimits(programs.version(), files, settings.values());
        if (socket(PORT).toString().getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
            throw new IOException("The path of PostgreSQL's socket is longer than 107 bytes: " + socket(PORT));
        }
        this.queries = new QueryPool(socket(PORT), Names.SUPERUSER, Names.MAINTENANCE_DATABASE, Superuser.SETTINGS);
        this.log = ServerLog.start(programs.logPipe(), programs.logSink(), settings.log());
        this.check = new ConfigurationCheck(settings.socketFolder().resolve("check"));
    }

    /** A PostgreSQL that runs as a child process of the node. */
    public static PostgresServer embedded(Settings settings, PostgresBinaries binaries) throws IOException {
        ProcessUser user = ProcessUser.current();
        var files = new DataFolder(settings.folder, user);
        return new PostgresServer(
                new EmbeddedPrograms(binaries, files, user, settings.socketFolder.toAbsolutePath()),
                files,
                user,
                settings);
    }

    /** A PostgreSQL in another container, which runs as the same user and shares the folders. */
    public static PostgresServer sidecar(Settings settings, Path controlFolder, PostgresVersion version)
            throws IOException {
        Folders.createPrivate(settings.folder);
        Folders.createPrivate(settings.socketFolder);
        return new PostgresServer(
                new SidecarPrograms(controlFolder, version),
                DataFolder.at(settings.folder),
                ProcessUser.SAME,
                settings);
    }

    /**
     * The default folder of the sockets. It is not below the data folder, whose path may be too long. If the node is root, it is in a
     * place where only root can create folders.
     */
    public static Path defaultSocketFolder(Path folder) throws IOException {
        String parent = ProcessUser.current() == ProcessUser.DEDICATED ? "/run" : System.getProperty("java.io.tmpdir");
        // In a connection string, a comma separates two hosts.
        return Path.of(parent.contains(",") ? "/tmp" : parent, "omnisql-" + Integer.toHexString(folder.hashCode()));
    }

    private Path socket(int port) {
        return settings.socketFolder().resolve(".s.PGSQL." + port);
    }

    /** The private socket, the only way to connect. PostgreSQL trusts the role that a connection names. */
    public UnixDomainSocketAddress socketAddress() {
        return UnixDomainSocketAddress.of(socket(PORT));
    }

    Programs programs() {
        return programs;
    }

    /** The major version. */
    public PostgresVersion version() {
        return programs.version();
    }

    /** PostgreSQL's files. */
    public DataFolder files() {
        return files;
    }

    /** PostgreSQL's log. */
    public ServerLog log() {
        return log;
    }

    /** The superuser's pool for the node's ordinary queries. */
    public QueryPool queries() {
        return queries;
    }

    /** Opens a session of the superuser for work that may take long or must not queue. Its commits do not wait for the log. */
    public PostgresSession session(Duration timeout) throws IOException {
        var options = new HashMap<>(Superuser.SETTINGS);
        options.putAll(Map.of("application_name", "omnisql", "synchronous_commit", "local", "lock_timeout", "0"));
        return Superuser.open(socketAddress(), Names.MAINTENANCE_DATABASE, options, timeout);
    }

    /** Opens a session of the superuser in a client's database, with {@link Superuser#SETTINGS}. Its commits wait for the log. */
    public PostgresSession session(String database, Duration timeout) throws IOException {
        return Superuser.open(socketAddress(), database, Superuser.SETTINGS, timeout);
    }

    /** The settings of the last start or of the last call of {@link #tune}. */
    public PrimaryTuning tuning() {
        return tuning;
    }

    /** Changes these settings until PostgreSQL stops. Any thread. */
    public void tune(PrimaryTuning wanted, Duration timeout) throws IOException {
        try (PostgresSession session = session(timeout)) {
            settings.write(wanted);
            session.deadline(timeout);
            session.execute("SELECT pg_reload_conf()");
            tuning = wanted;
        }
    }

    /** Whether {@code wal_level} allows logical replication slots. */
    public boolean hasLogicalWal() {
        return settings.hasLogicalWal();
    }

    /** The administrator's parameters that are in force. */
    public Map<String, String> parameters() {
        return settings.chosen();
    }

    /** Why PostgreSQL would not start with these parameters; empty if it would. It must be running. Any thread. */
    public Optional<String> objectionTo(Map<String, String> parameters, Duration timeout) throws IOException {
        try (PostgresSession session = session(timeout)) {
            session.deadline(timeout);
            return check.run(session, settings.with(parameters).text(LogParameters.UNFILTERED));
        }
    }

    /** Replaces the administrator's parameters, also for later starts. Only reloadable ones may differ. Any thread. */
    public void reload(Map<String, String> parameters, Duration timeout) throws IOException {
        try (PostgresSession session = session(timeout)) {
            synchronized (this) {
                ServerSettings changed = settings.with(parameters);
                changed.writeParameters(writtenOverrides);
                settings = changed;
            }
            log.configure(settings.log());
            session.deadline(timeout);
            session.execute("SELECT pg_reload_conf()");
        }
    }

    /** The bytes of WAL that the administrator lets a client's replication slot keep. */
    public long slotBytesMax() {
        return PostgresParameters.slotBytesMax(settings.chosen());
    }

    /** Opens a session for the commands of physical replication. */
    public PostgresSession replicationSession(String applicationName, Duration timeout) throws IOException {
        var options = new HashMap<>(Superuser.UNRESTRICTED);
        options.putAll(Map.of("replication", "true", "application_name", applicationName));
        return PostgresSession.open(socketAddress(), Names.SUPERUSER, "replication", options, timeout);
    }

    /** Opens a socket of the node to which PostgreSQL's programs can connect. */
    public ServerSocketChannel listen(int port) throws IOException {
        Files.deleteIfExists(socket(port));
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(socket(port)));
            user.give(socket(port));
            return server;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /** Replaces the data, if there are any, by those of initdb. PostgreSQL must not run. */
    public void initialise() throws IOException {
        files.setAside();
        programs.initialise();
    }

    /** Starts PostgreSQL on its current timeline; returns before it accepts sessions. */
    public void startPrimary() throws IOException {
        startPrimary(PrimaryTuning.NONE);
    }

    /** Like {@link #startPrimary()}, with settings that already apply to its recovery. */
    public void startPrimary(PrimaryTuning initial) throws IOException {
        files.delete("standby.signal");
        startOnOwnTimeline(AS_PRIMARY, initial);
    }

    private void startOnOwnTimeline(Map<String, String> own, PrimaryTuning initial) throws IOException {
        var overrides = new HashMap<>(limits.forPrimary(endCause()));
        overrides.putAll(own);
        start(overrides, initial);
    }

    /** Starts PostgreSQL as a standby of {@link #SOURCE_PORT}; returns before it accepts sessions. */
    public void startStandby() throws IOException {
        startStandby(Map.of());
    }

    /** Like {@link #startStandby()}, with settings that take precedence over all others. */
    public void startStandby(Map<String, String> own) throws IOException {
        files.deleteSlots();
        files.write("standby.signal", "");
        var overrides = new HashMap<>(limits.forStandby(endCause()));
        overrides.putAll(own);
        start(overrides, PrimaryTuning.NONE);
    }

    /** Throws {@link IOException} if the standby must restart with other {@link #limits}. */
    public void checkStandbyLimits() throws IOException {
        limits.check();
        if (hasEndedAtALimit()) {
            throw new IOException("The WAL has more replication origins than the standby allows, so it must restart");
        }
    }

    /** Whether PostgreSQL has ended, and its next start raises the limit that was the cause. */
    boolean hasEndedAtALimit() throws IOException {
        return !isRunning() && limits.canMend(endCause());
    }

    /** The parameters that follow the data. */
    public ReplayLimits limits() {
        return limits;
    }

    /** Starts PostgreSQL in archive recovery, which these settings describe; returns at once. */
    void startRecovery(Map<String, String> recovery) throws IOException {
        files.delete("standby.signal");
        files.write("recovery.signal", "");
        var overrides = new HashMap<>(limits.forStandby(endCause()));
        overrides.putAll(WITHOUT_WORKERS);
        overrides.putAll(recovery);
        start(overrides, PrimaryTuning.NONE);
    }

    /** The start itself judges quoted values, because a PostgreSQL in another container can run no check before it. */
    private void start(Map<String, String> overrides, PrimaryTuning initial) throws IOException {
        ServerSettings unquoted = settings;
        ServerSettings asWritten = unquoted.with(quoted.asWritten(unquoted.chosen()));
        launch(overrides, initial);
        if (!asWritten.equals(unquoted) && refusesConfiguration()) {
            programs.kill();
            settings = asWritten;
            launch(overrides, initial);
            if (refusesConfiguration()) {
                settings = unquoted;
            }
        }
    }

    /** PostgreSQL reads its configuration before it creates its lock file. */
    private boolean refusesConfiguration() throws IOException {
        long deadline = System.nanoTime() + READING_MAX.toNanos();
        while (isRunning() && !Files.exists(files.data().resolve("postmaster.pid")) && !isOver(deadline)) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return !isRunning() && endCause().contains("contains errors");
    }

    private void launch(Map<String, String> overrides, PrimaryTuning initial) throws IOException {
        writeSettings(overrides);
        settings.write(initial);
        tuning = initial;
        if (!hasLogicalWal()) {
            files.deleteLogicalSlots(); // PostgreSQL would not start with them.
        }
        CommitTimestamps.fillUp(files);
        PreparedTransactions.deleteFutureFiles(files, WalSegments.of(files));
        // After a crash, the process id in these locks may belong to another process.
        files.delete("postmaster.pid");
        Files.deleteIfExists(Path.of(socket(PORT) + ".lock"));
        log.restart();
        programs.start();
    }

    synchronized void writeSettings(Map<String, String> overrides) throws IOException {
        settings.write(overrides);
        writtenOverrides = overrides;
    }

    /** Whether PostgreSQL's main process runs. */
    public boolean isRunning() throws IOException {
        return programs.isRunning();
    }

    /** Whether PostgreSQL accepts sessions, as a primary or a standby. Opens none. */
    public boolean acceptsSessions() throws IOException {
        return isRunning() && files.isAnnouncedReady();
    }

    /** Waits until PostgreSQL accepts sessions. Throws {@link IOException} if it ends or the time is over. */
    public void awaitSessions(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!acceptsSessions()) {
            if (!isRunning()) {
                throw new IOException("PostgreSQL did not start: " + endCause());
            }
            if (isOver(deadline)) {
                throw new IOException("PostgreSQL did not start in time. " + lastFailure());
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** Why PostgreSQL no longer runs. */
    public String endCause() throws IOException {
        return log.endCause();
    }

    /** The last message with which PostgreSQL ended one of its processes since its start. */
    public String lastFailure() throws IOException {
        return log.lastFailure();
    }

    /** Requests the promotion of the standby, as pg_ctl does. It works even if the standby refuses sessions. */
    public void promote() throws IOException {
        var overrides = new HashMap<>(limits.overrides());
        overrides.putAll(AS_PRIMARY);
        writeSettings(overrides); // PostgreSQL reads them when it is told to.
        files.write("promote", "");
        programs.signalPromotion();
    }

    /** Requests a fast shutdown and waits for it. Returns whether PostgreSQL has ended in time. May be repeated. */
    public boolean shutDown(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        programs.signalShutdown();
        while (isRunning() && !isOver(deadline)) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return !isRunning();
    }

    private static boolean isOver(long deadlineNanos) {
        return System.nanoTime() - deadlineNanos >= 0 || Thread.currentThread().isInterrupted();
    }

    /** Stops PostgreSQL as in a crash, also one of an earlier run of the node. Returns when none of its processes is left. */
    public void kill() throws IOException {
        programs.kill();
        queries.empty();
    }

    /** Whether the programs include pg_rewind. The embedded ones do not. */
    public boolean canRewind() {
        return programs.canRewind();
    }

    /** Runs pg_rewind against {@link #REWIND_PORT}. After a failure the data may be useless. PostgreSQL must not run. */
    public void rewind() throws IOException {
        // pg_rewind would run the crash recovery in single-user mode, which fails for a user without a name.
        startOnOwnTimeline(WITHOUT_WORKERS, PrimaryTuning.UNDECIDED);
        awaitSessions(RECOVERY_MAX);
        if (!shutDown(RECOVERY_MAX)) {
            throw new IOException("PostgreSQL did not stop after its crash recovery");
        }
        try (var segments = new OpenSegments(files)) {
            segments.open();
            programs.rewind(REWIND_PORT);
            segments.restoreFor(files.backupLabel()
                    .orElseThrow(() -> new IOException(
                            "pg_rewind found nothing to rewind, although these data have undecided WAL")));
        }
    }

    /** Releases the pool, the log's pipe and the sockets. PostgreSQL must not run. */
    @Override
    public void close() throws IOException {
        queries.close();
        log.close();
        Files.deleteIfExists(socket(SOURCE_PORT));
        Files.deleteIfExists(socket(REWIND_PORT));
        programs.close();
    }
}
