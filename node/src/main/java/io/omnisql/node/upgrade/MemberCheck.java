package io.omnisql.node.upgrade;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.upgrade.schema.Schemas;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Folders;
import io.omnisql.postgres.server.Internals;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PgUpgrade;
import io.omnisql.postgres.server.PostgresServer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks, while clients work, whether this member could take part in an attempt. It changes nothing. Thread-safe. */
final class MemberCheck {
    private static final long RESERVE_BYTES = 256L << 20;
    private static final Duration CATALOG_QUERY_MAX = Duration.ofMinutes(10);
    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    // The answer must fit into a discovery response.
    private static final int PROBLEMS_MAX = 8;
    private static final int PROBLEM_CHARS_MAX = 1_600;

    private static final String OBSTACLES = """
            SELECT format('the transaction %L is prepared. Commit it or roll it back', gid) FROM pg_prepared_xacts
            UNION ALL SELECT format('the tablespace %I cannot be upgraded', spcname) FROM pg_tablespace WHERE oid >= 16384""";

    private final UpgradeHost host;

    // Guarded by this.
    private @Nullable UUID checked;
    private CompletableFuture<Result> result = CompletableFuture.completedFuture(new Result(List.of(), List.of()));
    private @Nullable Thread thread;
    private boolean isClosed;

    private record Result(List<String> problems, List<String> warnings) {}

    MemberCheck(UpgradeHost host) {
        this.host = host;
    }

    /** Begins the check, unless one runs. Returns its problems, or null until it has ended. Does not block. */
    synchronized @Nullable List<String> poll(Attempt attempt) {
        if (isClosed) {
            return List.of("it is stopping");
        }
        if (result.isDone() && !attempt.id().equals(checked)) {
            checked = attempt.id();
            result = CompletableFuture.supplyAsync(() -> run(attempt), this::startThread);
        }
        return attempt.id().equals(checked) && result.isDone() ? result.join().problems : null;
    }

    private synchronized void startThread(Runnable check) {
        thread = Thread.ofPlatform().name("upgrade-check").daemon().start(check);
    }

    /** What the check of this attempt has found besides its problems. Only the source looks for that. Does not block. */
    synchronized List<String> warnings(Attempt attempt) {
        return attempt.id().equals(checked) && result.isDone() ? result.join().warnings : List.of();
    }

    /** Interrupts a running check, and waits until it has stopped its PostgreSQL and deleted its files. */
    void cancel() throws IOException {
        Thread running;
        synchronized (this) {
            running = thread;
        }
        if (running == null) {
            return;
        }
        running.interrupt();
        try {
            if (!running.join(STOP_MAX)) {
                throw new IOException(
                        "The check for a major upgrade did not end within " + STOP_MAX.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while the check for a major upgrade ended", e);
        }
    }

    /** Ends a running check, and lets no further one begin. */
    void close() throws IOException {
        synchronized (this) {
            isClosed = true;
        }
        cancel();
    }

    /** What keeps the data of this running primary from an upgrade now. */
    static List<String> obstacles(PostgresServer primary) throws IOException {
        return primary.queries().list(OBSTACLES, row -> row.getString(1));
    }

    private Result run(Attempt attempt) {
        List<String> problems = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        try {
            PostgresServer own = workingServer();
            host.objectionTo(attempt.target().version()).ifPresent(problems::add);
            long rebuiltBytes = 0;
            if (attempt.source() == host.self()) {
                Schemas schemas = attempt.schemas(own, CATALOG_QUERY_MAX);
                problems.addAll(obstacles(own));
                checkIdleSlots(own, problems);
                problems.addAll(schemas.obstacles());
                warnings.addAll(lockWarnings(own, attempt.target().version()));
                warnings.addAll(schemas.forecast());
                rebuiltBytes = schemas.rebuiltBytes();
            }
            checkSpace(own, rebuiltBytes, problems);
            if (problems.isEmpty()) {
                tryPrograms(attempt, own, problems);
            }
        } catch (IOException | RuntimeException e) { // The source waits for an answer.
            problems.add(String.valueOf(e.getMessage()));
        }
        List<String> shown = problems.stream()
                .limit(PROBLEMS_MAX)
                .map(text -> text.substring(0, Math.min(text.length(), PROBLEM_CHARS_MAX)))
                .toList();
        return new Result(shown, List.copyOf(warnings));
    }

    /** A version with a higher default needs that much more for the same number of locks. */
    static List<String> lockWarnings(PostgresServer own, PostgresVersion target) {
        int factor = Internals.of(target).locksPerTransaction()
                / Internals.of(own.version()).locksPerTransaction();
        return factor > 1 && own.parameters().containsKey("max_locks_per_transaction")
                ? List.of("PostgreSQL " + target + " has room for fewer locks with the same max_locks_per_transaction."
                        + " Multiply your value by " + factor + " before the upgrade")
                : List.of();
    }

    private PostgresServer workingServer() throws IOException {
        UpgradeHost.Running running = host.running().orElseThrow(() -> new IOException("it has not started"));
        Replicator replicator = running.replicator();
        Optional<String> problem = replicator.report().problem();
        if (problem.isPresent() || (replicator.primary() == null && replicator.standby() == null)) {
            throw new IOException("it is not ready: " + problem.orElse("its PostgreSQL accepts no sessions"));
        }
        return running.postgres();
    }

    private static void checkSpace(PostgresServer own, long rebuiltBytes, List<String> problems) throws IOException {
        try (JdbcSession session = own.queries().open(Names.MAINTENANCE_DATABASE, Maintenance.STEP_MAX)) {
            long needed = RESERVE_BYTES
                    + rebuiltBytes
                    + session.single("SELECT sum(pg_database_size(oid)) FROM pg_database", row -> row.getLong(1));
            long free = own.files().usableBytes();
            if (free < needed) {
                problems.add("a second copy of the data needs " + (needed >> 20) + " MiB, but its disk has "
                        + (free >> 20) + " MiB free");
            }
        }
    }

    /** A connected consumer gets its time when the writes have stopped. Its slot is still read here, to prove that this works. */
    private static void checkIdleSlots(PostgresServer own, List<String> problems) throws IOException {
        for (ClientSlot slot : ClientSlot.all(own)) {
            if (slot.hasUnreadChanges(own) && !slot.active()) {
                problems.add(slot.unreadProblem());
            }
        }
    }

    /** Starts the new version with the node's parameters, but with little memory. */
    private void tryPrograms(Attempt attempt, PostgresServer own, List<String> problems) throws IOException {
        Requirements requirements = Requirements.of(own);
        var parameters = new HashMap<>(Maintenance.PARAMETERS);
        parameters.putAll(Map.of("shared_buffers", "16MB", "huge_pages", "off", "fsync", "off"));
        try (Closeable _ = () -> Folders.delete(new UpgradeFolder(host.folder()).work());
                PostgresServer next = host.openNext(attempt.target(), parameters);
                Closeable _ = next::kill;
                Closeable _ =
                        Thread::interrupted) { // After a cancellation, the steps above must still wait for their end.
            PgUpgrade upgrade = attempt.pgUpgrade(own, next);
            upgrade.initialise();
            Maintenance.run(next, () -> problems.addAll(requirements.missingIn(next)));
            if (problems.isEmpty() && attempt.source() == host.self()) {
                upgrade.check();
            }
        }
    }
}
