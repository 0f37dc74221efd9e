package io.omnisql.session.code;

import io.omnisql.session.memory.MemoryBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link CodeCache}s of a node. Every statement needs them, so no client displaces them. Instead they keep to a share of the budget, and those
 * that nobody uses go first. Thread-safe.
 */
public final class CodeCaches {
    private static final int CACHES_MAX = 2_000;
    private static final int BUDGET_SHARE = 4;

    private final Map<String, CodeCache> byName = new ConcurrentHashMap<>();
    private final MemoryBudget.Account memory;

    /** The sizes of those that have code, in the order in which they are considered for eviction. */
    private final SequencedMap<CodeCache, Long> sizes = new LinkedHashMap<>();

    private long bytes;

    /** No caches yet. */
    public CodeCaches(MemoryBudget budget) {
        this.memory = budget.open();
    }

    /** The memory for the code of all databases. */
    static long bytesMax(MemoryBudget budget) {
        return budget.bytesMax() / BUDGET_SHARE;
    }

    MemoryBudget budget() {
        return memory.budget();
    }

    /** The cache of a database at a {@link Site}, or for a gateway at the member that runs the standby. */
    public CodeCache of(String database, Object place) {
        if (byName.size() >= CACHES_MAX) {
            byName.clear();
        }
        return byName.computeIfAbsent(place + " " + database, _ -> new CodeCache(database, this));
    }

    /** The cache has this size now. Others are evicted for it; one that is in use gets a second chance. */
    synchronized void count(CodeCache cache, long size) {
        bytes += size - Objects.requireNonNullElse(sizes.remove(cache), 0L);
        for (int chances = sizes.size(); bytes > bytesMax(budget()) && !sizes.isEmpty(); chances--) {
            Map.Entry<CodeCache, Long> oldest = sizes.pollFirstEntry();
            if (chances > 0 && oldest.getKey().takeUse()) {
                sizes.putLast(oldest.getKey(), oldest.getValue());
            } else {
                oldest.getKey().evict();
                bytes -= oldest.getValue();
            }
        }
        sizes.putLast(cache, size);
        memory.report(bytes);
    }
}
