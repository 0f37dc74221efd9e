package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.Frames;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Keeps the first rows of one statement's result: as many as are wanted and fit into the memory. */
public final class RowLimit {
    /** Notices are kept decoded, which takes this many times the size of their messages. */
    private static final int NOTICE_FACTOR = 10;

    private final int rowsMax;
    private final IntPredicate memory;
    private int rows;
    private volatile @Nullable Cut cut;

    /** The limit at which a result ends. */
    public enum Cut {
        ROWS,
        BYTES
    }

    /** {@code memory} reserves bytes or returns false; it is called on an event loop. */
    public RowLimit(int rowsMax, IntPredicate memory) {
        this.rowsMax = rowsMax;
        this.memory = memory;
    }

    /** Empty if the result is complete. */
    public Optional<Cut> cut() {
        return Optional.ofNullable(cut);
    }

    int rowsMax() {
        return rowsMax;
    }

    /** Whether to keep this row description, notice, or piece of a row. A row is kept or dropped as a whole. */
    boolean admits(Frames frame) {
        if (cut == null && frame.isFirst()) {
            int bytes = frame.bytes().getInt(1) + 1;
            if (frame.type() == 'D' && ++rows > rowsMax) {
                cut = Cut.ROWS;
            } else if (!memory.test(frame.type() == 'N' ? NOTICE_FACTOR * bytes : bytes)) {
                cut = Cut.BYTES;
            }
        }
        return cut == null;
    }
}
