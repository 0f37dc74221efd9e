package io.omnisql.node.cluster.campaign.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Numbers the writes of a feature. An acknowledged one must exist once in the end, and any other at most once. Thread-safe. */
final class Ledger {
    /** A write that carries this number. */
    interface Write {
        void run(long number) throws SQLException;
    }

    private final AtomicLong numbers = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();

    void write(Write write) throws SQLException {
        long number = numbers.incrementAndGet();
        write.run(number);
        acknowledged.add(number);
    }

    /** The numbers so far. */
    Set<Long> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** The rows have the stored numbers. */
    void assertKept(String what, List<String> rows) {
        List<Long> stored = rows.stream().map(Long::valueOf).toList();
        Set<Long> lost = acknowledged();
        assertThat(lost).as("acknowledged %s", what).isNotEmpty();
        stored.forEach(lost::remove);
        assertThat(lost).as("lost %s", what).isEmpty();
        assertThat(stored).as(what).doesNotHaveDuplicates();
    }
}
