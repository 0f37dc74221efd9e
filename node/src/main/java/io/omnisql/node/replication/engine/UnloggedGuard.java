package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.guard.BetweenTransactions;
import io.omnisql.node.postgres.guard.UnloggedRelations;
import io.omnisql.node.postgres.guard.UnloggedRelations.Failure;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.session.cluster.ClientSessions;
import io.omnisql.session.cluster.Primary;
import io.omnisql.session.cluster.Replication;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Makes the primary's {@link UnloggedRelations} logged, unless the administrator allows them: soon after each change of a catalog, and at
 * the latest when the primary stops. Thread-safe.
 */
final class UnloggedGuard {
    private static final Logger LOG = Logger.getLogger(UnloggedGuard.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** An attempt can delay clients and waste WAL. So the pause after a failure is this many times as long as the attempt was. */
    private static final int PAUSE_FACTOR = 20;

    private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
    private static final Duration WARN_AFTER = Duration.ofMinutes(1);

    /** Clients have no primary meanwhile. */
    static final Duration AT_STOP_MAX = Duration.ofMinutes(5);

    private static final Warning WARNING = new Warning(
            "unlogged_relations",
            "The leader could not make unlogged tables or sequences logged, so a failover empties them."
                    + " Remove the cause that its log names, or run ALTER TABLE ... SET LOGGED");

    private final UnloggedRelations relations;
    private final boolean areAllowed;
    private volatile List<Failure> failures = List.of();
    private volatile long failingSinceNanos;
    private volatile boolean isFinishing;

    /** Only the periodic thread uses it. */
    private @Nullable Attempt last;

    /** @param cleanVersion a version of the catalogs without unlogged relations; {@link Replication#CATALOG_CHANGING} if none is known */
    private record Attempt(Primary primary, long cleanVersion, long retryNanos) {
        boolean suffices(Primary current, long version, long nowNanos) {
            boolean isClean = version == cleanVersion && version != Replication.CATALOG_CHANGING;
            return primary.equals(current) && (isClean || nowNanos - retryNanos < 0);
        }
    }

    /** The result of {@link #finish}. */
    enum Outcome {
        /** There was nothing to do. */
        UNCHANGED,
        /** The rows are in the WAL, which may be undecided. */
        LOGGED,
        /** A promotion may lose rows. */
        FAILED
    }

    UnloggedGuard(QueryPool queries, boolean areAllowed) {
        this.relations = new UnloggedRelations(queries);
        this.areAllowed = areAllowed;
    }

    void start(
            Periodic periodic,
            Supplier<@Nullable Primary> primary,
            LongSupplier catalogVersion,
            ClientSessions clients) {
        if (!areAllowed) {
            periodic.start("unlogged-guard", PERIOD, () -> check(primary, catalogVersion.getAsLong(), clients));
        }
    }

    private void check(Supplier<@Nullable Primary> current, long version, ClientSessions clients) {
        Primary primary = current.get();
        long startNanos = System.nanoTime();
        if (primary == null || (last != null && last.suffices(primary, version, startNanos))) {
            return;
        }
        var method = new BetweenTransactions(
                relations.queries(),
                end -> primary.equals(current.get())
                        ? clients.pause(primary, end)
                        : CompletableFuture.failedFuture(new IOException("The primary's term has ended")));
        try {
            List<Failure> found = relations.log(relations.databases(), method);
            if (primary.equals(current.get())) {
                note(found);
            }
            long now = System.nanoTime();
            long pauseNanos = Math.min(PAUSE_FACTOR * (now - startNanos), PAUSE_MAX.toNanos());
            last = found.isEmpty()
                    ? new Attempt(primary, version, now)
                    : new Attempt(primary, Replication.CATALOG_CHANGING, now + pauseNanos);
        } catch (IOException e) {
            LOG.debugf("Cannot tell whether there are unlogged relations: cause=%s", e.getMessage());
        }
    }

    private synchronized void note(List<Failure> found) {
        failingSinceNanos = failures.isEmpty() ? System.nanoTime() : failingSinceNanos;
        for (Failure failure : found) {
            if (!failures.contains(failure)) {
                LOG.logf(
                        failure.needsPerson() ? Logger.Level.WARN : Logger.Level.INFO,
                        "Unlogged relations could not be made logged, retrying: database=%s cause=%s",
                        failure.database(),
                        failure.cause());
            }
        }
        failures = found;
    }

    /** Logs what remains, on a primary whose term has ended. Blocks for at most five minutes. */
    Outcome finish() {
        try {
            List<String> databases = areAllowed ? List.of() : relations.databases();
            if (databases.isEmpty()) {
                return Outcome.UNCHANGED;
            }
            isFinishing = true;
            List<Failure> found = relations.log(databases, UnloggedRelations.withoutClients(AT_STOP_MAX));
            note(found.stream()
                    .map(failure -> new Failure(failure.database(), failure.cause(), true))
                    .toList());
            return found.isEmpty() ? Outcome.LOGGED : Outcome.FAILED;
        } catch (IOException e) {
            LOG.warnf("Cannot tell whether there are unlogged relations: cause=%s", e.getMessage());
            return Outcome.FAILED;
        } finally {
            isFinishing = false;
        }
    }

    /** Whether {@link #finish} rewrites tables now. */
    boolean isFinishing() {
        return isFinishing;
    }

    /** Whether {@link #finish} may have work. False if PostgreSQL does not answer, because it could not do that work either. Blocks. */
    boolean mayHaveWork() {
        try {
            return !areAllowed && !relations.databases().isEmpty();
        } catch (IOException e) {
            LOG.warnf("Cannot tell whether there are unlogged relations: cause=%s", e.getMessage());
            return false;
        }
    }

    /** Why {@link #finish} would fail. Does not block. */
    Optional<String> obstacle() {
        return failures.stream()
                .filter(Failure::needsPerson)
                .findFirst()
                .map(failure -> "the database %s has unlogged relations that cannot be made logged (%s)"
                        .formatted(failure.database(), failure.cause()));
    }

    /** Does not block. */
    List<Warning> warnings() {
        boolean isOverdue = !failures.isEmpty() && System.nanoTime() - failingSinceNanos > WARN_AFTER.toNanos();
        return isOverdue || obstacle().isPresent() ? List.of(WARNING) : List.of();
    }
}
