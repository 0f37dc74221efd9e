package io.omnisql.session.state;

/** How far in the log a session has written and read, so that no later read goes back. Event loop only. */
public final class ReadPosition {
    private long writtenIndex;
    private long seenIndex;

    /** An applied index that covers the session's writes. */
    public long writtenIndex() {
        return writtenIndex;
    }

    /** An applied index that covers what the session has written or read at the leader. */
    public long seenIndex() {
        return seenIndex;
    }

    /** A request at the leader has ended at this applied index. */
    public void saw(long index, boolean hasWritten) {
        seenIndex = Math.max(seenIndex, index);
        writtenIndex = hasWritten ? seenIndex : writtenIndex;
    }
}
