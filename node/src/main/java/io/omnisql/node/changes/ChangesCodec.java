package io.omnisql.node.changes;

import io.omnisql.node.changes.Change.DdlStatement;
import io.omnisql.node.changes.Change.Delete;
import io.omnisql.node.changes.Change.Insert;
import io.omnisql.node.changes.Change.MissingValue;
import io.omnisql.node.changes.Change.SequencePosition;
import io.omnisql.node.changes.Change.Truncate;
import io.omnisql.node.changes.Change.Update;
import io.omnisql.node.changes.Table.Column;
import io.omnisql.node.changes.Table.Identity;
import io.omnisql.node.codec.ByteReader;
import io.omnisql.node.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes the changes of a transaction: a version byte, the tables, then the changes in order. Counts and lengths are varints. A row has
 * one value for each column of its table, so a short value needs one byte in addition to its text. Equal changes always give equal bytes.
 */
public final class ChangesCodec {
    private static final int VERSION = 1;

    private static final int INSERT = 0;
    private static final int UPDATE = 1;
    private static final int UPDATE_BY_IDENTITY = 2;
    private static final int DELETE = 3;
    private static final int TRUNCATE = 4;
    private static final int DDL = 5;
    private static final int SEQUENCE = 6;
    private static final int MISSING_VALUE = 7;

    private static final int NULL = 0;
    private static final int UNCHANGED = 1;
    private static final int TEXT = 2;

    private ChangesCodec() {}

    /**
     * Encodes the changes.
     *
     * @throws MalformedChanges when the result would exceed {@code bytesMax}, a text has an unpaired surrogate, or a row does not fit its
     *     table
     */
    public static byte[] encode(TransactionChanges transaction, int bytesMax) {
        return written(transaction.tables(), 0, transaction.changes(), bytesMax).toByteArray();
    }

    /**
     * Encodes one chunk of a transaction that is too large to be encoded at once.
     *
     * @param tables all tables that changes have referred to so far
     * @param known how many of them are in earlier chunks
     * @throws MalformedChanges as {@link #encode}
     */
    public static ByteBuffer encodeChunk(List<Table> tables, int known, List<Change> changes, int bytesMax) {
        return written(tables, known, changes, bytesMax).toByteBuffer();
    }

    private static ByteWriter written(List<Table> tables, int known, List<Change> changes, int bytesMax) {
        var out = new ByteWriter(bytesMax, MalformedChanges::new);
        out.writeByte(VERSION);
        out.writeVarint(tables.size() - known);
        for (Table table : tables.subList(known, tables.size())) {
            writeTable(out, table);
        }
        out.writeVarint(changes.size());
        for (Change change : changes) {
            write(out, tables, change);
        }
        return out;
    }

    /**
     * Decodes the changes.
     *
     * @throws MalformedChanges when the bytes are not valid or more bytes follow
     */
    public static TransactionChanges decode(byte[] bytes) {
        var tables = new ArrayList<Table>();
        List<Change> changes = decodeChunk(bytes, tables);
        return new TransactionChanges(tables, changes);
    }

    /**
     * Decodes the changes of a chunk.
     *
     * @param tables the tables of all earlier chunks; the tables of this chunk are added
     * @throws MalformedChanges as {@link #decode}
     */
    public static List<Change> decodeChunk(byte[] bytes, List<Table> tables) {
        var in = new ByteReader(bytes, MalformedChanges::new);
        int version = in.readByte();
        if (version != VERSION) {
            throw new MalformedChanges("Changes of version " + version + "; this node knows version " + VERSION);
        }
        for (int count = in.readShortCount(); count > 0; count--) {
            tables.add(readTable(in));
        }
        var changes = new ArrayList<Change>();
        for (int count = in.readShortCount(); count > 0; count--) {
            changes.add(read(in, tables));
        }
        in.expectEnd();
        return changes;
    }

    private static void writeTable(ByteWriter out, Table table) {
        out.writeShortText(table.schema(), 0);
        out.writeShortText(table.name(), 0);
        out.writeBoolean(table.identity() == Identity.FULL);
        out.writeVarint(table.columns().size());
        for (Column column : table.columns()) {
            out.writeShortText(column.name(), 0);
            out.writeBoolean(column.isKey());
        }
    }

    private static Table readTable(ByteReader in) {
        String schema = readText(in);
        String name = readText(in);
        Identity identity = in.readBoolean() ? Identity.FULL : Identity.KEY;
        var columns = new ArrayList<Column>();
        for (int count = in.readShortCount(); count > 0; count--) {
            columns.add(new Column(readText(in), in.readBoolean()));
        }
        return new Table(schema, name, identity, columns);
    }

    private static void write(ByteWriter out, List<Table> tables, Change change) {
        switch (change) {
            case Insert insert -> {
                out.writeByte(INSERT);
                writeRow(out, writeTableNumber(out, tables, insert.table()), insert.row());
            }
            case Update update -> {
                out.writeByte(update.old().isEmpty() ? UPDATE : UPDATE_BY_IDENTITY);
                Table table = writeTableNumber(out, tables, update.table());
                if (!update.old().isEmpty()) {
                    writeRow(out, table, update.old());
                }
                writeRow(out, table, update.row());
            }
            case Delete delete -> {
                out.writeByte(DELETE);
                writeRow(out, writeTableNumber(out, tables, delete.table()), delete.old());
            }
            case Truncate truncate -> {
                out.writeByte(TRUNCATE);
                out.writeVarint(truncate.tables().size());
                truncate.tables().forEach(table -> writeTableNumber(out, tables, table));
                out.writeBoolean(truncate.cascades());
                out.writeBoolean(truncate.restartsIdentity());
            }
            case DdlStatement ddl -> writeDdl(out, ddl);
            case SequencePosition position -> {
                out.writeByte(SEQUENCE);
                out.writeShortText(position.schema(), 0);
                out.writeShortText(position.name(), 0);
                out.writeLong(position.lastValue());
                out.writeBoolean(position.isCalled());
                out.writeLong(position.version());
            }
            case MissingValue missing -> {
                out.writeByte(MISSING_VALUE);
                out.writeShortText(missing.schema(), 0);
                out.writeShortText(missing.table(), 0);
                out.writeShortText(missing.column(), 0);
                out.writeShortText(missing.value(), 0);
            }
        }
    }

    private static Change read(ByteReader in, List<Table> tables) {
        int kind = in.readByte();
        return switch (kind) {
            case INSERT -> {
                int table = readTableNumber(in, tables);
                yield new Insert(table, readRow(in, tables.get(table)));
            }
            case UPDATE -> {
                int table = readTableNumber(in, tables);
                yield new Update(table, List.of(), readRow(in, tables.get(table)));
            }
            case UPDATE_BY_IDENTITY -> {
                int table = readTableNumber(in, tables);
                if (tables.get(table).columns().isEmpty()) {
                    throw new MalformedChanges("An identity without columns");
                }
                yield new Update(table, readRow(in, tables.get(table)), readRow(in, tables.get(table)));
            }
            case DELETE -> {
                int table = readTableNumber(in, tables);
                yield new Delete(table, readRow(in, tables.get(table)));
            }
            case TRUNCATE -> {
                var truncated = new ArrayList<Integer>();
                for (int count = in.readShortCount(); count > 0; count--) {
                    truncated.add(readTableNumber(in, tables));
                }
                yield new Truncate(truncated, in.readBoolean(), in.readBoolean());
            }
            case DDL -> new DdlStatement(readText(in), readText(in), readSettings(in));
            case SEQUENCE ->
                new SequencePosition(readText(in), readText(in), in.readLong(), in.readBoolean(), in.readLong());
            case MISSING_VALUE -> new MissingValue(readText(in), readText(in), readText(in), readText(in));
            default -> throw new MalformedChanges("A change of kind " + kind);
        };
    }

    private static Table writeTableNumber(ByteWriter out, List<Table> tables, int number) {
        checkTableNumber(number, tables);
        out.writeVarint(number);
        return tables.get(number);
    }

    private static int readTableNumber(ByteReader in, List<Table> tables) {
        int number = in.readVarint();
        checkTableNumber(number, tables);
        return number;
    }

    private static void checkTableNumber(int number, List<Table> tables) {
        if (number < 0 || number >= tables.size()) {
            throw new MalformedChanges("Table " + number + " of " + tables.size());
        }
    }

    private static void writeDdl(ByteWriter out, DdlStatement ddl) {
        out.writeByte(DDL);
        out.writeShortText(ddl.sql(), 0);
        out.writeShortText(ddl.role(), 0);
        out.writeVarint(ddl.settings().size());
        for (Map.Entry<String, String> setting : ddl.settings().entrySet()) {
            out.writeShortText(setting.getKey(), 0);
            out.writeShortText(setting.getValue(), 0);
        }
    }

    private static SortedMap<String, String> readSettings(ByteReader in) {
        SortedMap<String, String> settings = new TreeMap<>();
        for (int count = in.readShortCount(); count > 0; count--) {
            String name = readText(in);
            if (!settings.isEmpty() && settings.lastKey().compareTo(name) >= 0) {
                throw new MalformedChanges("Settings out of order");
            }
            settings.put(name, readText(in));
        }
        return settings;
    }

    private static void writeRow(ByteWriter out, Table table, List<Value> row) {
        if (row.size() != table.columns().size()) {
            throw new MalformedChanges("A row of " + row.size() + " values for " + table.name() + ", which has "
                    + table.columns().size() + " columns");
        }
        for (Value value : row) {
            switch (value) {
                case Value.Null _ -> out.writeVarint(NULL);
                case Value.Unchanged _ -> out.writeVarint(UNCHANGED);
                case Value.Text text -> out.writeShortText(text.text(), TEXT);
            }
        }
    }

    private static List<Value> readRow(ByteReader in, Table table) {
        var row = new ArrayList<Value>(table.columns().size());
        for (int i = 0; i < table.columns().size(); i++) {
            int length = in.readVarint();
            row.add(
                    switch (length) {
                        case NULL -> Value.Null.NULL;
                        case UNCHANGED -> Value.Unchanged.UNCHANGED;
                        default -> new Value.Text(in.readText(length - TEXT));
                    });
        }
        return row;
    }

    private static String readText(ByteReader in) {
        return in.readText(in.readVarint());
    }
}
