package io.omnisql.node.replication.primary;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.PrimaryTuning;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Runs checkpoints while clients still work. They shorten the checkpoint of the shutdown, during which clients wait. None of them removes
 * WAL: if the epoch ends meanwhile, they are never decided, and a rewind needs the one before them.
 */
record ShutdownPreparation(PostgresServer server) implements Runnable {
    private static final Logger LOG = Logger.getLogger(ShutdownPreparation.class);
    private static final Duration LOGIN_MAX = Duration.ofSeconds(5);
    private static final Duration TOTAL_MAX = Duration.ofMinutes(5);

    /** During a longer checkpoint clients change so many pages that another one pays off. */
    private static final Duration SHORT = Duration.ofSeconds(2);

    private static final int CHECKPOINTS_MAX = 3;

    /** Whether another checkpoint pays off after those that took so long. On a slow disk each takes as long as the one before. */
    static boolean needsAnother(List<Duration> taken) {
        if (taken.isEmpty()) {
            return true;
        }
        Duration last = taken.getLast();
        boolean hasShrunk = taken.size() == 1 || last.multipliedBy(2).compareTo(taken.get(taken.size() - 2)) <= 0;
        return taken.size() < CHECKPOINTS_MAX && last.compareTo(SHORT) >= 0 && hasShrunk;
    }

    @Override
    public void run() {
        try {
            server.tune(PrimaryTuning.UNDECIDED, LOGIN_MAX);
            // PostgreSQL admits a new session only after it has told its processes of the new settings.
            try (PostgresSession session = server.session(LOGIN_MAX)) {
                session.deadline(TOTAL_MAX);
                List<Duration> taken = new ArrayList<>();
                while (needsAnother(taken)) {
                    long startNanos = System.nanoTime();
                    session.execute("CHECKPOINT");
                    taken.add(Duration.ofNanos(System.nanoTime() - startNanos));
                }
            }
        } catch (IOException e) {
            LOG.infof("The primary stops without a checkpoint before: cause=%s", e.getMessage());
        }
    }
}
