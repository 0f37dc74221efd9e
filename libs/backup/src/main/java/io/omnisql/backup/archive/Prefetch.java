package io.omnisql.backup.archive;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/** Sends one request for each key, several at a time, and returns the answers in the order of the keys. Not thread-safe. */
public final class Prefetch<K, V> implements AutoCloseable {
    private final Iterator<K> keys;
    private final int transfersMax;
    private final Request<K, V> request;
    private final Deque<Transfer<V>> transfers = new ArrayDeque<>();

    /** The request for one key. */
    @FunctionalInterface
    public interface Request<K, V> {
        /** Runs on another thread, which an interrupt cancels. */
        V send(K key) throws IOException;
    }

    /** Sends nothing before {@link #next}. */
    public Prefetch(Iterator<K> keys, int transfersMax, Request<K, V> request) {
        this.keys = keys;
        this.transfersMax = transfersMax;
        this.request = request;
    }

    /** Whether an answer is left. */
    public boolean hasNext() {
        return keys.hasNext() || !transfers.isEmpty();
    }

    /** Waits for the next answer. If its request has failed, each further call fails too. */
    public V next() throws IOException {
        while (keys.hasNext() && transfers.size() < transfersMax) {
            K key = keys.next();
            transfers.add(Transfer.start(() -> request.send(key)));
        }
        V answer = transfers.element().await();
        transfers.remove();
        return answer;
    }

    /** Cancels the requests that still run. */
    @Override
    public void close() {
        transfers.forEach(Transfer::cancel);
    }
}
