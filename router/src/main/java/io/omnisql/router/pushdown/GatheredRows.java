package io.omnisql.router.pushdown;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.router.wire.Backend;
import io.omnisql.router.wire.Rejected;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A bounded number of rows in text format. The router's PostgreSQL gets them as parameters, with one array for each column. */
public final class GatheredRows {
    static final int ROWS_MAX = 100_000;
    private static final int BYTES_MAX = 8 << 20;

    /** A row is quoted and copied several times on its way. */
    private static final int COPIES = 8;

    private final List<Buffer> arrays;
    private final int rowsMax;
    private final LongPredicate memory;
    private long rows;
    private long bytes;
    private boolean isComplete = true;
    private final SortedMap<Integer, Buffer> errors = new TreeMap<>();

    /** @param memory reserves so many bytes, or returns false */
    GatheredRows(List<Column> columns, int rowsMax, LongPredicate memory) {
        this.arrays = columns.stream().map(_ -> Buffer.buffer("{")).toList();
        this.rowsMax = rowsMax;
        this.memory = memory;
    }

    /** PostgreSQL cannot read the text of an anonymous record. */
    static boolean canHold(List<Column> columns) {
        return !columns.isEmpty()
                && columns.stream().noneMatch(column -> column.type().matches("\"?record\"?(\\[])?"));
    }

    /** The column of {@link #table} at this position, from 1. */
    static String column(int position) {
        return "omnisql_rows.omnisql_" + position;
    }

    /** The rows as an item of FROM, in the order in which they were read. */
    static String table(List<Column> columns) {
        var casts = new StringJoiner(", ");
        var parameters = new StringJoiner(", ");
        var names = new StringJoiner(", ");
        for (int i = 1; i <= columns.size(); i++) {
            casts.add("CAST(c%1$d AS %2$s) AS omnisql_%1$d"
                    .formatted(i, columns.get(i - 1).type()));
            parameters.add("pg_catalog.unnest($" + i + "::pg_catalog.text[])");
            names.add("c" + i);
        }
        return "(SELECT %s FROM ROWS FROM (%s) AS texts (%s)) AS omnisql_rows".formatted(casts, parameters, names);
    }

    /** Runs a query in each of these groups at the same time, and adds the rows. It reads every answer before it throws. */
    public void gather(SortedMap<Integer, String> queries, IntFunction<Backend> sessions) throws IOException {
        if (!queries.isEmpty()) {
            int group = queries.lastKey();
            Backend session = sessions.apply(group);
            session.begin(queries.lastEntry().getValue());
            try {
                gather(queries.headMap(group), sessions);
            } finally {
                read(session).ifPresent(error -> errors.put(group, error));
            }
        }
    }

    /** Runs a query in the router's PostgreSQL, and adds the rows. Throws {@link Rejected} for its error. */
    public void gatherInRouter(Backend engine, String query) throws IOException {
        engine.begin(query);
        Optional<Buffer> error = read(engine);
        if (error.isPresent()) {
            throw new Rejected(error.get());
        }
    }

    /** Returns the ErrorResponse, if any. */
    private Optional<Buffer> read(Backend session) throws IOException {
        Buffer error = null;
        for (char type = session.next(); type != 'Z'; type = session.next()) {
            if (type == 'E') {
                error = session.error();
            } else if (type == 'D' && admit(session.channel().size())) {
                add(BackendMessage.values(session.message()));
            }
        }
        return Optional.ofNullable(error);
    }

    private boolean admit(long size) {
        bytes += size;
        isComplete = isComplete && ++rows <= rowsMax && bytes <= BYTES_MAX && memory.test(COPIES * size);
        return isComplete;
    }

    private void add(List<byte @Nullable []> values) {
        for (int i = 0; i < arrays.size(); i++) {
            Buffer array = arrays.get(i).appendString(rows == 1 ? "" : ",");
            byte[] value = values.get(i);
            if (value == null) {
                array.appendString("NULL");
                continue;
            }
            array.appendByte((byte) '"');
            for (byte next : value) {
                if (next == '"' || next == '\\') {
                    array.appendByte((byte) '\\');
                }
                array.appendByte(next);
            }
            array.appendByte((byte) '"');
        }
    }

    /** The ErrorResponse of each group whose query has failed. */
    public SortedMap<Integer, Buffer> errors() {
        return errors;
    }

    /** False if there were too many rows. Then they are useless. */
    public boolean isComplete() {
        return isComplete;
    }

    /** The values of the parameters. */
    public List<Buffer> arrays() {
        return arrays.stream().map(array -> array.copy().appendString("}")).toList();
    }
}
