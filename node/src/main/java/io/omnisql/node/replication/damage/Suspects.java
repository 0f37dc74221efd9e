package io.omnisql.node.replication.damage;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The blocks that wait for the next background check. Thread-safe. */
final class Suspects {
    private static final int COUNT_MAX = 256;

    private final Set<Blocks> blocks = new HashSet<>();
    private boolean isUrgent;

    /** Does nothing if the set is full. */
    synchronized void add(Blocks suspect, boolean urgent) {
        if (!isFull()) {
            blocks.add(suspect);
        }
        isUrgent |= urgent;
    }

    synchronized boolean isFull() {
        return blocks.size() >= COUNT_MAX;
    }

    /** Whether the next check should not wait for its regular time. */
    synchronized boolean isUrgent() {
        return isUrgent || isFull();
    }

    synchronized List<Blocks> take() {
        List<Blocks> taken = new ArrayList<>(blocks);
        blocks.clear();
        isUrgent = false;
        return taken;
    }
}
