package io.omnisql.node.gateway;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A call to a member that many reads share. One is under way at a time. It serves the reads that arrived before it was sent, because an
 * earlier answer could be stale. Each session has at most one read. Thread-safe.
 */
final class SharedCall {
    private final LongFunction<CompletionStage<Long>> call;
    private List<CompletableFuture<Long>> waiting = new ArrayList<>(); // Guarded by this, like the next fields.
    private List<CompletableFuture<Long>> sent = List.of();
    private long wantedIndex;
    private boolean isClosed;

    /** @param call gets the highest index that its reads want, and must end within a bound */
    SharedCall(LongFunction<CompletionStage<Long>> call) {
        this.call = call;
    }

    /** The answer of a call that begins after now. */
    CompletableFuture<Long> join(long index) {
        var answer = new CompletableFuture<Long>();
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.failedFuture(replaced());
            }
            waiting.add(answer);
            wantedIndex = Math.max(wantedIndex, index);
        }
        sendNext();
        return answer;
    }

    /** Fails all reads, also later ones. */
    void close() {
        List<CompletableFuture<Long>> open = new ArrayList<>();
        synchronized (this) {
            isClosed = true;
            open.addAll(sent);
            open.addAll(waiting);
            waiting.clear();
        }
        open.forEach(read -> read.completeExceptionally(replaced()));
    }

    private void sendNext() {
        long index;
        synchronized (this) {
            if (!sent.isEmpty() || waiting.isEmpty()) {
                return;
            }
            sent = waiting;
            waiting = new ArrayList<>();
            index = wantedIndex;
            wantedIndex = 0;
        }
        var _ = call.apply(index).whenComplete(this::answered);
    }

    private void answered(Long index, @Nullable Throwable failure) {
        List<CompletableFuture<Long>> reads;
        synchronized (this) {
            reads = sent;
            sent = List.of();
        }
        sendNext();
        for (CompletableFuture<Long> read : reads) {
            boolean _ = failure == null ? read.complete(index) : read.completeExceptionally(failure);
        }
    }

    private static IOException replaced() {
        return new IOException("The server was replaced");
    }
}
