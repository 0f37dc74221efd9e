package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The durable state after some batch, without the entries. The configuration is null before the first batch that sets it. */
record LogHead(
        @Nullable ConfigurationState configurationState,
        Ballot promise,
        Ballot acceptedRound,
        long decidedIndex,
        long compactedIndex,
        long acceptedIndex) {

    static LogHead empty(long configurationId) {
        Ballot none = Ballot.none(configurationId);
        return new LogHead(null, none, none, 0, 0, 0);
    }

    /** The state after one more batch. Throws {@link IllegalArgumentException} for a gap, or an index beyond what it may cover. */
    LogHead after(List<LogWrite> writes) {
        ConfigurationState state = configurationState;
        Ballot promised = promise;
        Ballot round = acceptedRound;
        long decided = decidedIndex;
        long compacted = compactedIndex;
        long end = acceptedIndex;
        for (LogWrite write : writes) {
            switch (write) {
                case LogWrite.SetConfigurationState(ConfigurationState next) -> state = next;
                case LogWrite.SetPromise(Ballot ballot) -> promised = ballot;
                case LogWrite.SetAcceptedRound(Ballot ballot) -> round = ballot;
                case LogWrite.SetDecidedIndex(long index) -> decided = index;
                case LogWrite.SetCompactedIndex(long index) -> {
                    compacted = index;
                    end = Math.max(end, index);
                }
                case LogWrite.AppendEntries(long from, List<Entry> entries) -> {
                    require(
                            from >= compacted && from <= end,
                            "entries from slot " + from + " do not join the log's end " + end);
                    end = from + entries.size();
                }
            }
        }
        require(decided <= end, "decided index " + decided + " is beyond the log's end " + end);
        require(compacted <= decided, "compacted index " + compacted + " is beyond the decided index " + decided);
        return new LogHead(state, promised, round, decided, compacted, end);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
