package io.omnisql.node.replication.primary;

import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.PrimaryTuning;
import java.io.IOException;
import java.time.Duration;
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

    @Override
    public void run() {
        try {
            server.tune(PrimaryTuning.UNDECIDED, LOGIN_MAX);
            // PostgreSQL admits a new session only after it has told its processes of the new settings.
            try (PostgresSession session = server.session(LOGIN_MAX)) {
                session.deadline(TOTAL_MAX);
                for (int count = 0; count < CHECKPOINTS_MAX; count++) {
                    long startNanos = System.nanoTime();
                    session.execute("CHECKPOINT");
                    if (System.nanoTime() - startNanos < SHORT.toNanos()) {
                        return;
                    }
                }
            }
        } catch (IOException e) {
            LOG.infof("The primary stops without a checkpoint before: cause=%s", e.getMessage());
        }
    }
}
