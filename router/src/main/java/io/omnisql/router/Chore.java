package io.omnisql.router;

import io.omnisql.postgres.protocol.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Work that a router repeats in the background, on a thread of its own. */
final class Chore {
    private static final Logger LOG = Logger.getLogger(Chore.class);

    /** One round. */
    interface Round {
        void run() throws IOException;
    }

    private Chore() {}

    /** After each failure in a row the pause doubles, up to {@code pauseMax}. A failure is logged when it differs from the last. */
    static void start(String name, Duration pause, Duration pauseMax, Round round) {
        Thread.ofPlatform().name(name).daemon().start(() -> {
            Duration next = pause;
            String problem = "";
            while (true) {
                try {
                    round.run();
                    next = pause;
                    problem = "";
                } catch (IOException | RuntimeException e) {
                    boolean isBusy = e instanceof SqlFailure failure
                            && failure.error().message().startsWith("another change");
                    if (!isBusy && !problem.equals(e.toString())) {
                        LOG.warnf("Background work has failed and is repeated: work=%s cause=%s", name, e.getMessage());
                    }
                    problem = e.toString();
                    next = isBusy ? pause : Collections.min(List.of(next.multipliedBy(2), pauseMax));
                }
                LockSupport.parkNanos(next.toNanos());
            }
        });
    }
}
