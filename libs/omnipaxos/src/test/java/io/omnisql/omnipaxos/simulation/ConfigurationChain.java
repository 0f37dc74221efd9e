package io.omnisql.omnipaxos.simulation;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The configurations in the decided log of a run, and the slots that belong to each. */
final class ConfigurationChain {
    /** Orders ballots by configuration first. */
    static final Comparator<Ballot> BALLOTS =
            Comparator.comparingLong(Ballot::configurationId).thenComparing(Comparator.naturalOrder());

    private record Link(Configuration configuration, int since) {}

    private final List<Link> links = new ArrayList<>();

    ConfigurationChain(Configuration first) {
        links.add(new Link(first, 0));
    }

    /** G5: a stop sign ends its configuration on all replicas and contains the next one. */
    void onDecided(int slot, Entry entry) {
        if (entry instanceof Entry.StopSign(Configuration next)) {
            SafetyChecker.check(
                    next.id() == latest().id() + 1,
                    "G5 slot %d: configuration %d after %d",
                    slot,
                    next.id(),
                    latest().id());
            links.add(new Link(next, slot + 1));
        }
    }

    Configuration latest() {
        return links.getLast().configuration;
    }

    int changes() {
        return links.size() - 1;
    }

    Configuration ofSlot(int slot) {
        return links.get(place(slot)).configuration;
    }

    /** Returns the end of the configuration of that slot, or {@code otherwise} if it is the latest one. */
    int endOf(int slot, int otherwise) {
        int next = place(slot) + 1;
        return next < links.size() ? links.get(next).since : otherwise;
    }

    private int place(int slot) {
        int place = links.size() - 1;
        while (links.get(place).since > slot) {
            place--;
        }
        return place;
    }
}
