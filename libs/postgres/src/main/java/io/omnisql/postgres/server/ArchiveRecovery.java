package io.omnisql.postgres.server;

import io.omnisql.postgres.client.PostgresSession;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's recovery of a base backup, which is in the server's data folder. It gets its WAL from a {@link WalSpool} and ends as a
 * primary. Meanwhile nothing runs that could reach another server: no subscription and no preloaded library. Used by one thread.
 */
public final class ArchiveRecovery implements AutoCloseable {
    private static final Duration STATEMENT_MAX = Duration.ofMinutes(5);
    private static final Duration SHUTDOWN_MAX = Duration.ofHours(1);

    /** Without hot standby the replay is faster, and PostgreSQL does not compare its limits with the origin's. */
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("restore_command", WalSpool.RESTORE_COMMAND),
            Map.entry("recovery_target_action", "promote"),
            Map.entry("hot_standby", "off"),
            Map.entry("primary_conninfo", ""),
            Map.entry("synchronous_standby_names", ""),
            Map.entry("wal_keep_size", "0"));

    private final PostgresServer server;
    private final WalSpool spool;
    private Map<String, String> lastTarget = Map.of();

    /** What PostgreSQL does. */
    public enum State {
        /** It replays, or waits for WAL. */
        RECOVERING,
        /** It has ended the recovery and accepts sessions. */
        RECOVERED,
        /** It has failed; {@link PostgresServer#endCause} says why. */
        FAILED
    }

    /** PostgreSQL must not run, and does not start yet. */
    public ArchiveRecovery(PostgresServer server) throws IOException {
        this.server = server;
        this.spool = new WalSpool(server.files());
    }

    /** Where PostgreSQL looks for WAL, before it looks in its own {@code pg_wal}. */
    public WalSpool spool() {
        return spool;
    }

    /**
     * Starts PostgreSQL, or continues a recovery that has failed. Returns at once.
     *
     * @param target PostgreSQL's settings {@code recovery_target…}
     */
    public void start(Map<String, String> target) throws IOException {
        server.kill();
        lastTarget = Map.copyOf(target);
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(target);
        server.startRecovery(settings);
    }

    /** Does not wait. Restarts a PostgreSQL that has ended at a limit; it has kept the segments that it took from the spool. */
    public State state() throws IOException {
        if (server.acceptsSessions()) {
            return State.RECOVERED;
        }
        if (server.isRunning()) {
            return State.RECOVERING;
        }
        if (!server.hasEndedAtALimit()) {
            return State.FAILED;
        }
        start(lastTarget);
        return State.RECOVERING;
    }

    /** The position, in PostgreSQL's text form, at which the finished recovery has ended. */
    public String end() throws IOException {
        List<String> history =
                server.files().history(timeline()).strip().lines().toList();
        return history.getLast().split("\t", -1)[1];
    }

    private int timeline() throws IOException {
        try (PostgresSession session = server.replicationSession("omnisql", STATEMENT_MAX)) {
            session.deadline(STATEMENT_MAX);
            @Nullable String[] system = session.execute("IDENTIFY_SYSTEM").getFirst();
            return Integer.parseInt(Objects.requireNonNull(system[1]));
        }
    }

    /**
     * Shuts the recovered PostgreSQL down, and makes its timeline the first one, because a log knows all timelines of its data. The last
     * checkpoint goes into a new segment: PostgreSQL would refuse a page that an unknown timeline has begun.
     */
    public void stopWithoutHistory() throws IOException {
        int timeline = timeline();
        try (PostgresSession session = server.session(STATEMENT_MAX)) {
            session.deadline(STATEMENT_MAX);
            session.execute("SELECT pg_switch_wal()");
        }
        if (!server.shutDown(SHUTDOWN_MAX) || !server.files().control().isShutDown()) {
            throw new IOException("PostgreSQL did not shut down after its recovery. " + server.lastFailure());
        }
        server.kill();
        server.files().keepOnlyTimeline(timeline);
    }

    /** Stops PostgreSQL if it still runs, and deletes the spool. */
    @Override
    public void close() throws IOException {
        server.kill();
        spool.delete();
    }
}
