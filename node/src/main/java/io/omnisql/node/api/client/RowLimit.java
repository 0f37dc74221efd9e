package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.Frames;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the first rows of one statement's result: as many as are wanted and fit into the memory. */
public final class RowLimit {
    private final int rowsMax;
    private final MessageCosts costs;
    private int rows;
    private volatile @Nullable Cut cut;

    /** The limit at which a result ends. */
    public enum Cut {
        ROWS,
        BYTES
    }

    /** A limit that has seen no row yet. */
    public RowLimit(int rowsMax, ResultSpace memory) {
        this.rowsMax = rowsMax;
        this.costs = new MessageCosts(memory);
    }

    /** Empty if the result is complete. */
    public Optional<Cut> cut() {
        return Optional.ofNullable(cut);
    }

    MessageCosts costs() {
        return costs;
    }

    /** Whether to keep this row description, notice, or piece of a row. A row is kept or dropped as a whole. */
    boolean admits(Frames frame) {
        if (cut == null && frame.isFirst()) {
            if (frame.type() == 'D' && ++rows > rowsMax) {
                cut = Cut.ROWS;
            } else if (!costs.reserve(frame)) {
                cut = Cut.BYTES;
            }
        }
        return cut == null;
    }
}
