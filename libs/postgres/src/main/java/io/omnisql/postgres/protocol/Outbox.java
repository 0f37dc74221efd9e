package io.omnisql.postgres.protocol;

import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects bytes for one write. Adjacent ranges of one buffer are passed on without a copy. Not thread-safe. */
public final class Outbox {
    private static final int SPARE_BYTES = 128;

    private @Nullable Buffer copied;
    private @Nullable Buffer source;
    private int start;
    private int end;

    /** Appends bytes that will not change. */
    public void add(Buffer bytes) {
        add(bytes, 0, bytes.length());
    }

    @SuppressWarnings("ReferenceEquality") // Only ranges of the same buffer can be joined.
    void add(Buffer bytes, int from, int to) {
        if (bytes != source || from != end) {
            copyRange();
            source = bytes;
            start = from;
        }
        end = to;
    }

    /** The number of collected bytes. */
    public int size() {
        return (copied == null ? 0 : copied.length()) + end - start;
    }

    /** Removes and returns the collected bytes. */
    public Buffer take() {
        if (copied != null) {
            copyRange();
        }
        Buffer all = copied != null ? copied : source != null ? source.slice(start, end) : Buffer.buffer(0);
        clear();
        return all;
    }

    /** Writes the collected bytes, if there are any. */
    public void flush(Consumer<Buffer> writer) {
        if (size() > 0) {
            writer.accept(take());
        }
    }

    /** Discards the collected bytes. */
    public void clear() {
        copied = null;
        source = null;
        start = 0;
        end = 0;
    }

    private void copyRange() {
        if (source != null) {
            if (copied == null) {
                copied = Buffer.buffer(end - start + SPARE_BYTES);
            }
            copied.appendBuffer(source, start, end - start);
        }
    }
}
