package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.postgres.guard.LibraryCheck;
import io.omnisql.node.postgres.guard.ReplayGuard;
import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.standby.WalSource;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node can serve: whether its disk has space, and PostgreSQL admits sessions, delivers or replays WAL, and has its
 * libraries. It judges by progress, so slow work is no problem.
 */
final class HealthCheck {
    private static final Logger LOG = Logger.getLogger(HealthCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration LIBRARY_PERIOD = Duration.ofSeconds(5);
    private static final Duration STREAM_STALL_MAX = Duration.ofSeconds(8);
    private static final Duration STREAM_STALL_BEFORE_RESTART = Duration.ofSeconds(40);
    private static final int CHECKS_WITHOUT_TAKEOVER_MAX = 15;
    private static final int CHECKS_WITHOUT_REPLAY_MAX = 10;
    private static final int CHECKS_WITHOUT_SOURCE_MAX = 5;

    /** An overloaded node waits so many times as long for progress. A change of the leader would cost more than it could gain. */
    private static final int PATIENCE_IN_OVERLOAD = 3;

    /** PostgreSQL's message when its WAL receiver ends without a connection. */
    private static final String SOURCE_UNREACHABLE = "could not connect to the primary server";

    /** Less than two segments of PostgreSQL's WAL. */
    private static final long USABLE_BYTES_MIN = 32L << 20;

    private static final String DISK_FULL = "the disk is full";

    private final PostgresServer server;
    private final LocalDatabase database;
    private final WalProgress progress;
    private final Supplier<Activity> activity;
    private final BooleanSupplier isOverloaded;
    private final LibraryCheck libraries;
    private volatile Optional<String> problem = Optional.empty();

    // Only the check's own thread uses these.
    private final LoginCheck logins;
    private int checksWithoutTakeover;
    private int checksWithoutReplay;
    private int checksWithoutSource;
    private long lastReplayed;

    HealthCheck(
            PostgresServer server,
            LocalDatabase database,
            WalProgress progress,
            Supplier<Activity> activity,
            BooleanSupplier isOverloaded) {
        this.server = server;
        this.database = database;
        this.progress = progress;
        this.activity = activity;
        this.isOverloaded = isOverloaded;
        this.logins = new LoginCheck(server, database);
        this.libraries = new LibraryCheck(server);
    }

    void start(Periodic periodic, LongSupplier catalogVersion) {
        periodic.start("health-check", PERIOD, this::run);
        periodic.start("library-check", LIBRARY_PERIOD, () -> checkLibraries(catalogVersion.getAsLong()));
    }

    /** Blocks for a few seconds at most. Any thread. */
    void checkLibraries(long catalogVersion) {
        if (database.hasAcceptedSessions()) {
            libraries.run(catalogVersion);
        }
    }

    /** The result of the last check, unless PostgreSQL is stopped because of this failure. */
    Optional<String> problem(@Nullable String failure) {
        return failure == null
                ? problem.or(libraries::problem)
                : LibraryCheck.problemIn(failure)
                        .or(() -> problem.filter(DISK_FULL::equals))
                        .or(() -> Optional.of("PostgreSQL has failed; the node's log has the cause"));
    }

    private void run() {
        Optional<String> found = check();
        if (!found.equals(problem)) {
            found.ifPresentOrElse(
                    cause -> LOG.warnf("Self-check failed: cause=%s", cause),
                    () -> LOG.info("Self-check passes again"));
        }
        problem = found;
    }

    private Optional<String> check() {
        int patience = isOverloaded.getAsBoolean() ? PATIENCE_IN_OVERLOAD : 1;
        Optional<String> login = logins.run(patience);
        Optional<String> stream = checkStream(patience);
        Optional<String> replay = checkReplay(patience);
        return isDiskFull() ? Optional.of(DISK_FULL) : login.or(() -> stream).or(() -> replay);
    }

    private boolean isDiskFull() {
        return server.files().usableBytes() < USABLE_BYTES_MIN
                || (activity.get() == Activity.REJOINING && !database.hasSpaceToRejoin());
    }

    /** Without a member that takes over, only a restart can help. */
    private Optional<String> checkStream(int patience) {
        RunningPrimary primary = database.running();
        Duration stall = primary == null ? Duration.ZERO : primary.stalledFor();
        if (stall.compareTo(STREAM_STALL_BEFORE_RESTART) >= 0) {
            database.reportHung();
        }
        return stall.compareTo(STREAM_STALL_MAX.multipliedBy(patience)) >= 0
                ? Optional.of("PostgreSQL does not deliver its WAL")
                : Optional.empty();
    }

    private Optional<String> checkReplay(int patience) {
        long replayed = database.replayed();
        boolean isTakingOver = activity.get() == Activity.PROMOTING && database.running() == null;
        checksWithoutTakeover = isTakingOver && replayed == lastReplayed ? checksWithoutTakeover + 1 : 0;
        boolean isStuck = replayed != 0
                && replayed == lastReplayed
                && replayed < progress.durable().point().end();
        checksWithoutReplay = isStuck ? checksWithoutReplay + 1 : 0;
        if (checksWithoutReplay >= CHECKS_WITHOUT_REPLAY_MAX && mayWaitForQuery()) {
            checksWithoutReplay = 0;
        }
        lastReplayed = replayed;
        checksWithoutSource = isSourceUnreachable() ? checksWithoutSource + 1 : 0;
        if (checksWithoutSource >= CHECKS_WITHOUT_SOURCE_MAX) {
            return Optional.of("PostgreSQL cannot reach its WAL source");
        }
        if (checksWithoutTakeover >= patience * CHECKS_WITHOUT_TAKEOVER_MAX) {
            return Optional.of("the takeover does not advance");
        }
        return checksWithoutReplay >= patience * CHECKS_WITHOUT_REPLAY_MAX
                ? Optional.of("PostgreSQL has stopped replaying")
                : Optional.empty();
    }

    /** Whether the replay of a read replica waits for a query, as its parameters demand. */
    private boolean mayWaitForQuery() {
        try {
            return database.isReadReplica()
                    && database.standby() != null
                    && ReplayGuard.waitsForQuery(server.queries());
        } catch (IOException e) {
            LOG.debugf("The replay could not be checked: cause=%s", e.getMessage());
            return false;
        }
    }

    /** A missing connection is not enough: a standby that starts first replays its own files, which may take minutes. */
    private boolean isSourceUnreachable() {
        WalSource source = database.source();
        try {
            return source != null
                    && !source.isConnected()
                    && server.log().lastReceiverFailure().contains(SOURCE_UNREACHABLE);
        } catch (IOException e) {
            LOG.debugf("PostgreSQL's log could not be read: cause=%s", e.getMessage());
            return false;
        }
    }
}
