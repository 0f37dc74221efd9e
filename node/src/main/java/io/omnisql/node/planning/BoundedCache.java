package io.omnisql.node.planning;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map that removes its least recently used entry when it is full. Thread-safe. */
final class BoundedCache<K, V> {
    private static final float LOAD = 0.75f;

    private final int entriesMax;
    private final Map<K, V> entries;

    BoundedCache(int entriesMax) {
        this.entriesMax = entriesMax;
        this.entries = new LinkedHashMap<>(entriesMax, LOAD, true);
    }

    synchronized @Nullable V get(K key) {
        return entries.get(key);
    }

    synchronized void put(K key, V value) {
        entries.put(key, value);
        if (entries.size() > entriesMax) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}
