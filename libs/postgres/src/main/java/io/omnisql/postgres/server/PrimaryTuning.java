package io.omnisql.postgres.server;

import java.time.Duration;

/**
 * The settings that change while a primary runs.
 *
 * @param commitDelay PostgreSQL's {@code commit_delay}
 * @param keepsAllWal whether checkpoints remove no WAL, and subscriptions confirm no rows, because WAL stays undecided
 */
public record PrimaryTuning(Duration commitDelay, boolean keepsAllWal) {
    /** No delay, and checkpoints remove WAL. */
    public static final PrimaryTuning NONE = new PrimaryTuning(Duration.ZERO, false);

    /** For a primary whose next checkpoint may never be decided, such as the one that ends a crash recovery. */
    public static final PrimaryTuning UNDECIDED = new PrimaryTuning(Duration.ZERO, true);
}
