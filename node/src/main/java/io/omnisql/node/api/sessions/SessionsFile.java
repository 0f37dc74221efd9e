package io.omnisql.node.api.sessions;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.postgres.server.DataFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * Answers the view {@code pg_omnisql.sessions} of this node's PostgreSQL. Without an extension a backend can reach the node only through
 * files: it creates one to ask, and waits for a list that is newer than its question. {@code sessions-view.sql} has that side.
 */
public final class SessionsFile {
    private static final String LIST = "omnisql_sessions";
    private static final String WANTED = LIST + ".wanted";

    /** It also limits how often any role can make the nodes list their sessions. */
    private static final Duration PERIOD = Duration.ofMillis(400);

    private static final Duration COLLECTION_MAX = Duration.ofSeconds(5);

    /** The list has clients' statements, so it stays only as long as a backend may wait for it. */
    private static final Duration KEPT = Duration.ofSeconds(10);

    private final ClusterSessions sessions;
    private final DataFolder files;
    private long writtenNanos = System.nanoTime();

    /** For the PostgreSQL with these files. */
    public SessionsFile(ClusterSessions sessions, DataFolder files) {
        this.sessions = sessions;
        this.files = files;
    }

    /** Answers the view and its functions until {@code periodic} is closed. */
    public void start(Periodic periodic) {
        periodic.start("sessions-view", PERIOD, this::answer);
        periodic.start("session-signals", PERIOD, new SignalFiles(sessions, files)::answer);
    }

    private void answer() throws IOException {
        if (files.deleteTransient(WANTED)) {
            long beganMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
            byte[] list = Json.writeUnescaped(
                    Blocking.await(sessions.collect(), COLLECTION_MAX, "The sessions are not listed"));
            files.writeTransient(
                    LIST, String.format(Locale.ROOT, "%020d", beganMicros) + new String(list, StandardCharsets.UTF_8));
            writtenNanos = System.nanoTime();
        } else if (System.nanoTime() - writtenNanos > KEPT.toNanos()) {
            boolean _ = files.deleteTransient(LIST);
            writtenNanos = System.nanoTime();
        }
    }
}
