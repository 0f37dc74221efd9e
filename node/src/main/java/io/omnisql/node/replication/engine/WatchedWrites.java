package io.omnisql.node.replication.engine;

import io.omnisql.session.cluster.Term;
import io.omnisql.session.cluster.WatchedWrite;
import io.omnisql.session.cluster.WatchedWrite.Outcome;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the outcomes of watched writes in the decided log. A write's message names its transaction. PostgreSQL never uses that id again,
 * because every later primary has replayed the message. Thread-safe.
 */
public final class WatchedWrites {
    /** The number has the epoch, which records leave out. */
    private static final Pattern TOP_LEVEL = Pattern.compile(WatchedWrite.TOP_LEVEL + "([0-9]{1,18})");

    private static final int TOP_LEVEL_BYTES_MAX = 19;

    // Guarded by this.
    private final Map<String, Watch> byId = new HashMap<>();
    private final Map<Integer, Watch> byTransaction = new HashMap<>();
    private @Nullable Term lastOpened;

    WatchedWrite watch(Term term) {
        return watch(term, WatchedWrite.newId());
    }

    /** Watches the log from here on for a write that is sent to this term. */
    public WatchedWrite watch(Term term, String id) {
        var watch = new Watch(id, term);
        synchronized (this) {
            if (lastOpened == null || lastOpened.equals(term)) {
                byId.put(watch.id, watch);
            } else {
                watch.outcome.complete(new Outcome.RolledBack());
            }
        }
        return watch;
    }

    /** The number of writes without an outcome. */
    public synchronized int size() {
        return byId.size();
    }

    /** The log has a message of the node. */
    public synchronized void message(int transaction, ByteBuffer content) {
        if (byId.isEmpty() || content.remaining() < WatchedWrite.ID_CHARS) {
            return;
        }
        Watch watch = byId.get(StandardCharsets.ISO_8859_1
                .decode(content.slice(0, WatchedWrite.ID_CHARS))
                .toString());
        if (watch != null) {
            byTransaction.remove(watch.transaction, watch);
            ByteBuffer rest = content.slice(WatchedWrite.ID_CHARS, content.remaining() - WatchedWrite.ID_CHARS);
            Matcher topLevel = TOP_LEVEL.matcher(
                    rest.remaining() <= TOP_LEVEL_BYTES_MAX ? StandardCharsets.ISO_8859_1.decode(rest.slice()) : "");
            boolean isNamed = topLevel.matches();
            watch.transaction = isNamed ? (int) Long.parseLong(topLevel.group(1)) : transaction;
            watch.result = isNamed ? ByteBuffer.allocate(0) : rest;
            byTransaction.put(watch.transaction, watch);
        }
    }

    /** A transaction has committed in the last of the first {@code index} entries. */
    public synchronized void committed(int transaction, long index) {
        Watch watch = byTransaction.isEmpty() ? null : byTransaction.get(transaction);
        if (watch != null) {
            end(watch, new Outcome.Committed(watch.result, index));
        }
    }

    /** Everything that earlier primaries have committed is decided before a term opens. */
    public synchronized void opened(Term term) {
        lastOpened = term;
        List.copyOf(byId.values()).stream()
                .filter(watch -> !watch.term.equals(term))
                .forEach(watch -> end(watch, new Outcome.RolledBack()));
    }

    /** This node will not see the entries that hold the outcomes. */
    synchronized void giveUp() {
        lastOpened = null;
        List.copyOf(byId.values()).forEach(watch -> end(watch, new Outcome.Unknown()));
    }

    private void end(Watch watch, Outcome outcome) {
        watch.close();
        watch.outcome.complete(outcome);
    }

    private final class Watch implements WatchedWrite {
        private final String id;
        private final Term term;
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private int transaction;
        private ByteBuffer result = ByteBuffer.allocate(0);

        Watch(String id, Term term) {
            this.id = id;
            this.term = term;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public CompletionStage<Outcome> outcome() {
            return outcome;
        }

        @Override
        public void close() {
            synchronized (WatchedWrites.this) {
                byId.remove(id);
                byTransaction.remove(transaction, this);
            }
        }
    }
}
