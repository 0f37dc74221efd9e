package io.omnisql.node.replication.simulation;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The contents of a node's consensus log. */
final class LogDisk {
    private final List<Entry> entries;
    private @Nullable ConfigurationState configuration;
    private Ballot promise;
    private Ballot acceptedRound;
    private long decidedIndex;
    private long compactedIndex;

    LogDisk(DurableState state) {
        entries = new ArrayList<>(state.entries());
        configuration = state.configurationState();
        promise = state.promise();
        acceptedRound = state.acceptedRound();
        decidedIndex = state.decidedIndex();
        compactedIndex = state.compactedIndex();
    }

    void write(List<LogWrite> batch) {
        for (LogWrite write : batch) {
            switch (write) {
                case LogWrite.SetConfigurationState(ConfigurationState next) -> configuration = next;
                case LogWrite.SetPromise(Ballot ballot) -> promise = ballot;
                case LogWrite.SetAcceptedRound(Ballot ballot) -> acceptedRound = ballot;
                case LogWrite.SetDecidedIndex(long index) -> decidedIndex = index;
                case LogWrite.SetCompactedIndex(long index) -> {
                    entries.subList(0, Math.min(place(index), entries.size())).clear();
                    compactedIndex = index;
                }
                case LogWrite.AppendEntries(long from, List<Entry> appended) -> {
                    entries.subList(place(from), entries.size()).clear();
                    entries.addAll(appended);
                }
            }
        }
    }

    /** The entries [from, until); none if the first one is trimmed. */
    List<Entry> read(long from, long until) {
        return from < compactedIndex || from >= until
                ? List.of()
                : List.copyOf(entries.subList(place(from), place(until)));
    }

    DurableState recover() {
        return new DurableState(
                configuration, promise, acceptedRound, decidedIndex, compactedIndex, compactedIndex, entries);
    }

    private int place(long slot) {
        return (int) (slot - compactedIndex);
    }
}
