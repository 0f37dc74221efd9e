package io.omnisql.session.idempotency;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.session.server.Script;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The first result of a keyed statement: its RowDescription if it has columns, its rows, and its last message. */
record StoredResult(@Nullable Buffer description, List<Buffer> rows, Buffer completion) {
    /** The types of the messages that are stored. */
    static final String TYPES = "TDCIs";

    static final SqlError MISMATCH = SqlError.withHint(
            SqlState.INVALID_PARAMETER_VALUE,
            "the idempotency key was already used for a different request",
            "Use a new key for each write. A retry must send its parameters with the same types, formats and bytes.");

    /** Splits what was stored, without its {@link Fingerprint}. A role can store any bytes under its own keys, so they are checked. */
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

    /** Whether it is that of a COPY, whose data are not stored. */
    boolean isOfCopy() {
        return completion.toString(StandardCharsets.ISO_8859_1).startsWith("COPY ", Frames.HEADER_BYTES);
    }

    /** The description with all columns in text format, as in the answer to a Query. */
    @Nullable
    Buffer textDescription() {
        return description == null ? null : BackendMessage.inTextFormat(description);
    }

    /**
     * The script that makes PostgreSQL convert the rows to the formats of another description; null if they have them already. Drivers
     * change between text and binary format with the number of executions on a connection.
     *
     * @throws SqlFailure if the columns have other types
     */
    @Nullable
    Buffer conversionTo(@Nullable Buffer wanted) {
        List<Integer> types = columns(description, Column::type);
        if (!types.equals(columns(wanted, Column::type))) {
            throw new SqlFailure(MISMATCH);
        }
        List<Integer> formats = columns(description, Column::format);
        List<Integer> wantedFormats = columns(wanted, Column::format);
        if (rows.isEmpty() || formats.equals(wantedFormats)) {
            return null;
        }
        Script script = new Script().prepareEcho(types);
        rows.forEach(row -> script.execute(formats, BackendMessage.values(row), wantedFormats));
        return script.end();
    }

    private static List<Integer> columns(@Nullable Buffer description, Function<Column, Integer> field) {
        return description == null
                ? List.of()
                : BackendMessage.columns(description).stream().map(field).toList();
    }
}
