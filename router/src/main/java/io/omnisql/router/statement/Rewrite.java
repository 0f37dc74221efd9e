package io.omnisql.router.statement;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** A statement in UTF-8 with some parts replaced. It keeps all other bytes, and so can tell where an error is in the client's text. Immutable. */
public final class Rewrite {
    /** A text in place of the bytes from one offset to before another. */
    public record Change(int start, int end, String text) {
        /** A text in place of the tokens from one position to before another. */
        public static Change of(Tokens statement, int from, int to, String text) {
            return new Change(statement.start(from), statement.end(to - 1), text);
        }
    }

    private final byte[] original;
    private final List<Change> changes;

    /** The changes must not overlap. */
    public Rewrite(byte[] original, List<Change> changes) {
        this.original = original;
        this.changes =
                changes.stream().sorted(Comparator.comparingInt(Change::start)).toList();
    }

    /** The new text. */
    public byte[] sql() {
        var sql = new ByteArrayOutputStream();
        int copied = 0;
        for (Change change : changes) {
            sql.write(original, copied, change.start - copied);
            sql.writeBytes(change.text.getBytes(StandardCharsets.UTF_8));
            copied = change.end;
        }
        sql.write(original, copied, original.length - copied);
        return sql.toByteArray();
    }

    /** The original position of a character of the new text, or that of the part which it replaces. Both count from 1. */
    public int originalPosition(int position) {
        int shift = 0;
        int start = 1;
        int counted = 0;
        for (Change change : changes) {
            start += characters(counted, change.start);
            counted = change.start;
            int length = change.text.codePointCount(0, change.text.length());
            if (position - shift < start + length) {
                return Math.min(position - shift, start);
            }
            shift += length - characters(change.start, change.end);
        }
        return position - shift;
    }

    private int characters(int from, int to) {
        return (int) IntStream.range(from, to)
                .filter(at -> (original[at] & 0xC0) != 0x80)
                .count();
    }
}
