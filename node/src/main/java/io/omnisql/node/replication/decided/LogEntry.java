package io.omnisql.node.replication.decided;

import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.nio.ByteBuffer;

/** A command in the consensus log. Only the leader appends them, and each counts only in its own epoch. */
public sealed interface LogEntry {
    /** The random id of the epoch, never 0. */
    long epoch();

    /** A leader's first entry. Nothing of an earlier epoch counts after it, nor does an incomplete record before it. */
    record Epoch(long epoch, NodeId leader) implements LogEntry {}

    /** The following WAL is on a new timeline. The timeline counts with its first complete record. */
    record NewTimeline(long epoch, Timeline timeline) implements LogEntry {}

    /** The next bytes of the primary's WAL, and the leader's clock in milliseconds since 1970. Readers must duplicate the buffer. */
    record Wal(long epoch, long start, long clockMillis, ByteBuffer bytes) implements LogEntry {
        /** The position after the last byte. */
        public long end() {
            return start + bytes.remaining();
        }
    }

    /** All WAL that the primary had at its start is decided before this entry, and it admits clients from now on. */
    record Open(long epoch, Term term) implements LogEntry {}
}
