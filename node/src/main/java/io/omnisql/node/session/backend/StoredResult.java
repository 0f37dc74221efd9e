package io.omnisql.node.session.backend;

import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.postgres.protocol.SqlFailure;
import io.omnisql.node.postgres.protocol.SqlState;
import io.omnisql.node.session.wire.Frames;
import io.omnisql.node.session.wire.Messages;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first result of one statement with an idempotency key.
 *
 * @param description its RowDescription; null if it has no columns
 * @param completion its last message, usually CommandComplete
 */
record StoredResult(@Nullable Buffer description, List<Buffer> rows, Buffer completion) {
    /** The types of the messages that are stored. */
    static final String TYPES = "TDCIs";

    static final SqlError MISMATCH = SqlError.withHint(
            SqlState.INVALID_PARAMETER_VALUE,
            "the idempotency key was already used for a different request",
            "Use a new key for each write.");

    /** After its name, a column has these fields in a RowDescription. */
    private static final int TYPE_OFFSET = 6;

    private static final int FORMAT_OFFSET = 16;
    private static final int FIELD_BYTES = 18;

    /** Splits what was stored. A role can store any bytes under its own keys, so they are checked. */
    static List<StoredResult> parse(byte[] stored) {
        List<StoredResult> results = new ArrayList<>();
        Frames frames = Frames.of(Buffer.buffer(stored));
        Buffer description = null;
        List<Buffer> rows = new ArrayList<>();
        while (frames.next(Integer.MAX_VALUE)) {
            switch (frames.type()) {
                case 'T' -> description = frames.bytes();
                case 'D' -> rows.add(frames.bytes());
                case 'C', 'I', 's' -> {
                    results.add(new StoredResult(description, rows, frames.bytes()));
                    description = null;
                    rows = new ArrayList<>();
                }
                default -> throw new SqlFailure(MISMATCH);
            }
        }
        return results;
    }

    /** The description with all columns in text format, as in the answer to a Query. */
    @Nullable
    Buffer textDescription() {
        if (description == null) {
            return null;
        }
        Buffer copy = Buffer.buffer(description.getBytes());
        columns(copy).forEach(at -> copy.setShort(at + FORMAT_OFFSET, (short) 0));
        return copy;
    }

    /**
     * The script that makes PostgreSQL convert the rows to the formats of another description; null if they have them already. Drivers
     * change between text and binary format with the number of executions on a connection.
     *
     * @throws SqlFailure if the columns have other types
     */
    @Nullable
    Buffer conversionTo(@Nullable Buffer wanted) {
        List<Integer> types = types(description);
        if (!types.equals(types(wanted))) {
            throw new SqlFailure(MISMATCH);
        }
        if (rows.isEmpty() || formats(description).equals(formats(wanted))) {
            return null;
        }
        String select = IntStream.rangeClosed(1, types.size())
                .mapToObj(number -> "$" + number)
                .collect(Collectors.joining(", ", "SELECT ", ""));
        Script script = new Script().prepare(select, types);
        rows.forEach(row -> script.execute(formats(description), Messages.values(row), formats(wanted)));
        return script.end();
    }

    private static List<Integer> types(@Nullable Buffer description) {
        return description == null
                ? List.of()
                : columns(description).stream()
                        .map(at -> description.getInt(at + TYPE_OFFSET))
                        .toList();
    }

    private static List<Integer> formats(@Nullable Buffer description) {
        return description == null
                ? List.of()
                : columns(description).stream()
                        .map(at -> description.getUnsignedShort(at + FORMAT_OFFSET))
                        .toList();
    }

    /** The offsets of the fields of each column. */
    private static List<Integer> columns(Buffer description) {
        List<Integer> offsets = new ArrayList<>();
        int at = Frames.HEADER_BYTES + Short.BYTES;
        while (at < description.length()) {
            at += Messages.text(description, at).length() + 1;
            offsets.add(at);
            at += FIELD_BYTES;
        }
        return offsets;
    }
}
