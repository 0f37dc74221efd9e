package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last entries of the log during recovery: all undecided entries, plus decided ones up to {@code bytesMax} bytes in total. */
final class RetainedWindow {
    private final Deque<Entry> entries = new ArrayDeque<>();
    private final long bytesMax;
    private long from;
    private long bytes;

    RetainedWindow(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Starts at {@code slot}, because the earlier entries are in deleted segments. */
    void begin(long slot) {
        from = slot;
    }

    /** Applies one batch, after which the log is decided up to {@code decidedIndex}. */
    void follow(List<LogWrite> writes, long decidedIndex) {
        for (LogWrite write : writes) {
            if (write instanceof LogWrite.AppendEntries append) {
                truncate(append.from());
                append.entries().forEach(this::add);
            } else if (write instanceof LogWrite.SetCompactedIndex(long compacted)) {
                compact(compacted);
            }
        }
        while (bytes > bytesMax && from < decidedIndex) {
            bytes -= entries.removeFirst().sizeBytes();
            from++;
        }
    }

    private void compact(long index) {
        while (from < index && !entries.isEmpty()) {
            bytes -= entries.removeFirst().sizeBytes();
            from++;
        }
        from = Math.max(from, index);
    }

    private void truncate(long slot) {
        while (from + entries.size() > slot && !entries.isEmpty()) {
            bytes -= entries.removeLast().sizeBytes();
        }
        from = Math.min(from, slot);
    }

    private void add(Entry entry) {
        entries.addLast(entry);
        bytes += entry.sizeBytes();
    }

    /** Slot of the first entry. */
    long from() {
        return from;
    }

    List<Entry> entries() {
        return List.copyOf(entries);
    }
}
