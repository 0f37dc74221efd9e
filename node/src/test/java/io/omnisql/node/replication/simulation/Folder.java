package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.wal.WalEnd;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's data folder: what survives a crash. */
final class Folder {
    /** The last record that may have changed the data. */
    WalRecord last;

    /** The last record that a recovery finds in {@code pg_wal}. After a rewind it may be before {@link #last}. */
    WalRecord present;

    /** The flushed beginning of the record after {@link #last}. */
    byte[] torn = new byte[0];

    /** The history file of a promotion that has not written a record yet. */
    @Nullable
    Branch unfinished;

    /** Where the last checkpoint record begins. */
    long checkpoint;

    boolean isShutDown;

    /** No checkpoint has finished since the promotion. */
    boolean lacksCheckpoint;

    /** A power cut has lost the record after {@link #last}, and kept later ones. */
    boolean hasRecordsAfterHole;

    /** The end of a former timeline whose files have further, undecided records. */
    @Nullable
    WalEnd undecidedFrom;

    /** A rewind has begun and not ended. */
    boolean isHalfRewound;

    /** PostgreSQL fails whenever it replays these data. */
    boolean isDamaged;

    /** The damage does not end PostgreSQL, but makes it reject all further WAL. */
    boolean rejectsWal;

    Folder(WalRecord last) {
        this.last = last;
        this.present = last;
        this.checkpoint = last.start();
    }

    /** The WAL now ends with this record. */
    void endWith(WalRecord record) {
        last = record;
        present = record;
        hasRecordsAfterHole = false;
        torn = new byte[0];
    }

    @Override
    public String toString() {
        return last + (isDamaged ? ", damaged" : "");
    }
}
