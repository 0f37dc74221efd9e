package io.omnisql.node.replication.engine;

import io.omnisql.node.concurrent.Periodic;
import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.postgres.client.PostgresError;
import io.omnisql.node.postgres.client.PostgresSession;
import io.omnisql.node.postgres.guard.LibraryCheck;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.standby.WalSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Finds out whether this node can do its job: whether its disk has space, and PostgreSQL answers, replays and has its libraries. */
final class HealthCheck {
    private static final Logger LOG = Logger.getLogger(HealthCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration LIBRARY_PERIOD = Duration.ofSeconds(5);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /** One missed answer is normal on a busy machine. */
    private static final int MISSED_ANSWERS_MAX = 2;

    private static final int MISSED_ANSWERS_BEFORE_RESTART = 15;
    private static final int CHECKS_WITHOUT_REPLAY_MAX = 10;
    private static final int CHECKS_WITHOUT_SOURCE_MAX = 5;

    /** PostgreSQL's message when its WAL receiver ends without a connection. */
    private static final String SOURCE_UNREACHABLE = "could not connect to the primary server";

    /** Less than two segments of PostgreSQL's WAL. */
    private static final long USABLE_BYTES_MIN = 32L << 20;

    private final PostgresServer server;
    private final LocalDatabase database;
    private final WalProgress progress;
    private final LibraryCheck libraries;
    private volatile Optional<String> problem = Optional.empty();

    // Only the check's own thread uses these.
    private int missedAnswers;
    private int checksWithoutReplay;
    private int checksWithoutSource;
    private long lastReplayed;

    HealthCheck(PostgresServer server, LocalDatabase database, WalProgress progress) {
        this.server = server;
        this.database = database;
        this.progress = progress;
        this.libraries = new LibraryCheck(server);
    }

    void start(Periodic periodic) {
        periodic.start("health-check", PERIOD, this::run);
        periodic.start("library-check", LIBRARY_PERIOD, this::checkLibraries);
    }

    /** Blocks for a few seconds at most. Any thread. */
    void checkLibraries() {
        if (database.hasAcceptedSessions()) {
            libraries.run(progress.applied().point().end());
        }
    }

    /** The result of the last check, unless PostgreSQL is stopped because of this failure. */
    Optional<String> problem(@Nullable String failure) {
        return failure == null
                ? problem.or(libraries::problem)
                : LibraryCheck.problemIn(failure)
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
        missedAnswers =
                !database.hasAcceptedSessions() || answers() || !database.hasAcceptedSessions() ? 0 : missedAnswers + 1;
        if (missedAnswers >= MISSED_ANSWERS_BEFORE_RESTART) {
            database.reportHung();
        }
        long replayed = database.replayed();
        boolean isStuck = replayed != 0
                && replayed == lastReplayed
                && replayed < progress.durable().point().end();
        checksWithoutReplay = isStuck ? checksWithoutReplay + 1 : 0;
        lastReplayed = replayed;
        checksWithoutSource = isSourceUnreachable() ? checksWithoutSource + 1 : 0;
        if (server.files().usableBytes() < USABLE_BYTES_MIN) {
            return Optional.of("the disk is full");
        }
        if (missedAnswers >= MISSED_ANSWERS_MAX) {
            return Optional.of("PostgreSQL does not answer");
        }
        if (checksWithoutSource >= CHECKS_WITHOUT_SOURCE_MAX) {
            return Optional.of("PostgreSQL cannot reach its WAL source");
        }
        return checksWithoutReplay >= CHECKS_WITHOUT_REPLAY_MAX
                ? Optional.of("PostgreSQL has stopped replaying")
                : Optional.empty();
    }

    /** A missing connection is not enough: a standby that starts first replays its own files, which may take minutes. */
    private boolean isSourceUnreachable() {
        WalSource source = database.source();
        try {
            return source != null
                    && !source.isConnected()
                    && server.lastFailure().contains(SOURCE_UNREACHABLE);
        } catch (IOException e) {
            LOG.debugf("PostgreSQL's log could not be read: cause=%s", e.getMessage());
            return false;
        }
    }

    /** A new session proves that the main process works. A refusal, for example of too many sessions, is an answer too. */
    private boolean answers() {
        try (PostgresSession _ = server.session(ANSWER_MAX)) {
            return true;
        } catch (IOException e) {
            return e instanceof PostgresError;
        }
    }
}
