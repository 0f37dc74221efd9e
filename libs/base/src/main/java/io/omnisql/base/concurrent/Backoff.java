package io.omnisql.base.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jboss.logging.Logger;

/** Runs a task, and derives the pause before the next run from its failures. Not thread-safe. */
final class Backoff implements Periodic.Task {
    private static final Logger LOG = Logger.getLogger(Backoff.class);

    private final String name;
    private final Duration pause;
    private final Duration pauseMax;
    private final Periodic.Task task;
    private Duration nextPause = Duration.ZERO;
    private String problem = "";

    Backoff(String name, Duration pause, Duration pauseMax, Periodic.Task task) {
        this.name = name;
        this.pause = pause;
        this.pauseMax = pauseMax;
        this.task = task;
    }

    Duration nextPause() {
        return nextPause;
    }

    @Override
    public void run() {
        try {
            task.run();
            nextPause = pause;
            problem = "";
        } catch (IOException | RuntimeException e) {
            if (!problem.equals(e.toString())) {
                LOG.warnf("Background work has failed and is repeated: work=%s cause=%s", name, e.getMessage());
            }
            problem = e.toString();
            Duration last = nextPause.isZero() ? pause : nextPause;
            nextPause = Collections.min(List.of(last.multipliedBy(2), pauseMax));
        }
    }
}
