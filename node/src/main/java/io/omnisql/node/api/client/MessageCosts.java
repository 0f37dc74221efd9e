package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.Frames;

/** Reserves the memory that the messages of one answer will need. Not thread-safe. */
final class MessageCosts {
    /** Rows are decoded one at a time: their pieces are joined in a growing buffer, and then their values are copied. */
    private static final int ROW_COPIES = 3;

    /** Other messages are kept decoded, which takes this many times their size. */
    private static final int TEXT_COPIES = 9;

    private final ResultSpace memory;
    private int largestRow;

    MessageCosts(ResultSpace memory) {
        this.memory = memory;
    }

    /** Reserves what it takes to keep the row, row description or notice that begins with this frame, or returns false. */
    boolean reserve(Frames first) {
        int bytes = first.bytes().getInt(1) + 1;
        if (first.type() != 'D') {
            return memory.reserve(bytes) && (bytes > Frames.WHOLE_BYTES_MAX || reserveText(bytes));
        }
        long growth = Math.max(bytes - largestRow, 0);
        largestRow += (int) growth;
        return memory.reserve(bytes) && memory.reserveForDecoding(ROW_COPIES * growth);
    }

    /** Reserves what it takes to collect and decode a message that is no row. For a large one that must precede its arrival. */
    boolean reserveText(int bytes) {
        return memory.reserveForDecoding((long) TEXT_COPIES * bytes);
    }
}
