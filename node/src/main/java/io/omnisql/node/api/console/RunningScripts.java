package io.omnisql.node.api.console;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scripts that one browser runs now. Thread-safe. */
final class RunningScripts {
    static final int SCRIPTS_MAX = 4;

    private final List<Entry> running = new ArrayList<>();

    /** Registers a script until the entry is closed. Without an id it cannot be cancelled by a call. */
    synchronized Entry add(@Nullable String id) throws CallRefusal {
        if (running.size() >= SCRIPTS_MAX) {
            throw new CallRefusal(
                    CallRefusal.Reason.TOO_MANY,
                    SCRIPTS_MAX + " scripts of this session are running: wait, or cancel one");
        }
        var entry = new Entry(id);
        running.add(entry);
        return entry;
    }

    /** Cancels the scripts with this id. Returns whether there was one. */
    synchronized boolean cancel(String id) {
        List<Entry> named =
                running.stream().filter(entry -> id.equals(entry.id)).toList();
        named.forEach(entry -> entry.isCancelled = true);
        return !named.isEmpty();
    }

    private synchronized void remove(Entry entry) {
        running.remove(entry);
    }

    /** One running script. */
    final class Entry implements AutoCloseable {
        private final @Nullable String id;
        private volatile boolean isCancelled;

        private Entry(@Nullable String id) {
            this.id = id;
        }

        boolean isCancelled() {
            return isCancelled;
        }

        @Override
        public void close() {
            remove(this);
        }
    }
}
