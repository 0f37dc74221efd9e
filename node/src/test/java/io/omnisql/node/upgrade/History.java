package io.omnisql.node.upgrade;

import org.jspecify.annotations.Nullable;

/**
 * The simulated log up to one entry.
 *
 * @param index of the next entry
 * @param position of the last WAL record
 * @param lastWrite of the database, also from before an upgrade
 * @param isWritten whether this log has a write or a change of members
 */
record History(long index, int timeline, long position, long configurationId, Write lastWrite, boolean isWritten) {
    /** A client's write, which is equal only to itself. */
    static final class Write {
        final @Nullable Write previous;
        final int number;

        Write(@Nullable Write previous) {
            this.previous = previous;
            this.number = previous == null ? 0 : previous.number + 1;
        }

        /** Whether a database with this write also has the other one. */
        boolean includes(Write other) {
            Write each = this;
            while (each.number > other.number && each.previous != null) {
                each = each.previous;
            }
            return each == other;
        }
    }

    static History empty(long index, long configurationId) {
        return new History(index, 0, 0, configurationId, new Write(null), false);
    }

    History promoted(int newTimeline, Write last) {
        return new History(index + 1, newTimeline, position + 1, configurationId, last, isWritten);
    }

    History checkpoint() {
        return promoted(timeline, lastWrite);
    }

    History write() {
        return new History(index + 1, timeline, position + 1, configurationId, new Write(lastWrite), true);
    }

    History changeOfMembers() {
        return new History(index + 1, timeline, position, configurationId + 1, lastWrite, true);
    }
}
