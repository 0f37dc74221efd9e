package io.omnisql.omnipaxos;

import java.util.List;

/** One change of the durable state. All writes of one {@link Output} are one atomic batch, in this order. */
public sealed interface LogWrite {

    /**
     * The configuration that this node is in, and what the node may do in it. The promise and the accepted round that follow
     * belong to it.
     */
    record SetConfigurationState(ConfigurationState configurationState) implements LogWrite {}

    /** The highest ballot that this node has promised. */
    record SetPromise(Ballot promise) implements LogWrite {}

    /** The ballot in which the log's tail was last synchronised. */
    record SetAcceptedRound(Ballot acceptedRound) implements LogWrite {}

    /** Entries from slot {@code from} on. They replace all entries that the log has at or after {@code from}. */
    record AppendEntries(long from, List<Entry> entries) implements LogWrite {
        public AppendEntries {
            entries = List.copyOf(entries);
        }
    }

    /** Entries below this index are decided. This may be written lazily, because the node learns it again from a leader. */
    record SetDecidedIndex(long decidedIndex) implements LogWrite {}

    /**
     * Entries below this index are no longer needed and may be deleted. If the log ends before this index, it becomes an
     * empty log that begins there, because an installed snapshot covers all entries below.
     */
    record SetCompactedIndex(long compactedIndex) implements LogWrite {}
}
