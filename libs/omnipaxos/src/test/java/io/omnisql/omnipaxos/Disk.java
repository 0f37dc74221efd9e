package io.omnisql.omnipaxos;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An in-memory disk that stores complete batches. */
final class Disk {
    private @Nullable ConfigurationState configurationState;
    private Ballot promise;
    private Ballot acceptedRound;
    private long decidedIndex;
    private long compactedIndex;
    private final List<Entry> entries; // Starts at the compacted index.

    Disk(DurableState state) {
        configurationState = state.configurationState();
        promise = state.promise();
        acceptedRound = state.acceptedRound();
        decidedIndex = state.decidedIndex();
        compactedIndex = state.compactedIndex();
        entries = new ArrayList<>(state.entries());
    }

    void write(List<LogWrite> writes) {
        for (LogWrite write : writes) {
            switch (write) {
                case LogWrite.SetConfigurationState(ConfigurationState next) -> configurationState = next;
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

    DurableState recover() {
        return recover(compactedIndex);
    }

    DurableState recover(long retainedFrom) {
        List<Entry> retained = entries.subList(place(retainedFrom), entries.size());
        return new DurableState(
                configurationState, promise, acceptedRound, decidedIndex, compactedIndex, retainedFrom, retained);
    }

    List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** Returns the message with which a host answers a catch-up. */
    Message read(Output.CatchUp catchUp) {
        return catchUp.answer(entries.subList(place(catchUp.from()), place(catchUp.until())));
    }

    private int place(long slot) {
        return (int) (slot - compactedIndex);
    }
}
