package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.wal.WalEnd;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A record and, through its predecessors, the whole WAL up to it. Two data folders have the same contents exactly if they end with the same
 * object, so the checks need not trust the code that parses WAL.
 */
final class WalRecord {
    private final @Nullable WalRecord previous;
    private final int number;
    private final Branch branch;
    private final int transactionMax;
    private final long start;
    private final long end;
    private final byte[] bytes;

    private WalRecord(@Nullable WalRecord previous, Branch branch, int transactionMax, WalWriter written) {
        this.previous = previous;
        this.number = previous == null ? 0 : previous.number + 1;
        this.branch = branch;
        this.transactionMax = transactionMax;
        this.start = written.lastRecord();
        this.end = written.end();
        this.bytes = written.bytes();
    }

    /** The checkpoint of initdb. */
    static WalRecord first(Branch branch, long position) {
        var writer = new WalWriter(position, 0);
        writer.change(90);
        return new WalRecord(null, branch, 1, writer);
    }

    /** The record that {@code contents} writes after this one; {@code transaction} is 0 for none. */
    WalRecord next(Branch on, int transaction, Consumer<WalWriter> contents) {
        var writer = new WalWriter(end, start);
        contents.accept(writer);
        return new WalRecord(this, on, Math.max(transactionMax, transaction), writer);
    }

    WalRecord previous() {
        return Objects.requireNonNull(previous);
    }

    /** The number of earlier records. */
    int number() {
        return number;
    }

    Branch branch() {
        return branch;
    }

    /** The highest transaction id up to here. A crash makes PostgreSQL use the later ones again. */
    int transactionMax() {
        return transactionMax;
    }

    /** The end of the previous record. Page headers and a cancelled record may lie between it and {@link #start}. */
    long from() {
        return end - bytes.length;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    /** The earliest record up to this one that ends after the position. */
    WalRecord containing(long position) {
        WalRecord found = this;
        while (found.previous != null && found.previous.end > position) {
            found = found.previous;
        }
        return found;
    }

    /** The last record up to this one that is complete at the position. */
    WalRecord completeAt(long position) {
        return end <= position ? this : containing(position).previous();
    }

    /** The bytes [from, until) of the WAL that ends with this record. */
    byte[] read(long from, long until) {
        var result = new byte[(int) (until - from)];
        for (WalRecord each = containing(until - 1); each != null && each.end > from; each = each.previous) {
            long begin = Math.max(from, each.from());
            int count = (int) (Math.min(until, each.end) - begin);
            System.arraycopy(each.bytes, (int) (begin - each.from()), result, (int) (begin - from), count);
        }
        return result;
    }

    /** Whether the WAL that ends with this record has these bytes at the position. */
    boolean has(long position, byte[] expected) {
        return position + expected.length <= end && Arrays.equals(read(position, position + expected.length), expected);
    }

    WalEnd walEnd() {
        return new WalEnd(branch.timeline(), end);
    }

    @Override
    public String toString() {
        return "record " + number + " until " + walEnd();
    }
}
