package io.omnisql.node.capture;

import io.omnisql.node.capture.TransactionListener.EndedTransaction;
import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.Value;
import io.omnisql.node.pgclient.ReplicationConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the messages of PostgreSQL's output plugin {@code pgoutput}, protocol version 4 with streaming. The chapter "Logical Replication
 * Message Formats" of the PostgreSQL documentation describes them. Changes arrive in blocks; each block belongs to one transaction. Only
 * the stream's thread uses this class.
 */
final class ChangeDecoder implements AutoCloseable {
    private static final long CHANGE_BYTES = 64;
    private static final long VALUE_BYTES = 64;

    private final MessageReader in = new MessageReader();
    private final RelationCache relations = new RelationCache();
    private final OpenTransactions transactions;
    private final Fences fences;
    private final TransactionListener listener;
    private final String marker;
    private @Nullable OpenTransaction current;
    private boolean isStreamed;

    /** @param marker prefix of the node's own logical messages; clients cannot guess it */
    ChangeDecoder(OpenTransactions transactions, Fences fences, TransactionListener listener, String marker) {
        this.transactions = transactions;
        this.fences = fences;
        this.listener = listener;
        this.marker = marker;
    }

    /** Decodes the message that starts at this position of the connection's buffer. */
    void decode(ReplicationConnection stream, int from) throws IOException {
        in.reset(stream.array(), from, stream.end());
        char type = (char) in.int8();
        if (stream.isTruncated()) {
            skip(type);
            return;
        }
        switch (type) {
            case 'S' -> begin(in.int32(), true);
            case 'E' -> current = null;
            case 'B' -> {
                in.int64(); // LSN of the commit.
                in.int64(); // Commit time.
                begin(in.int32(), false);
            }
            case 'C' -> end(transaction().xid(), true);
            case 'c' -> end(in.int32(), true);
            case 'A' -> abort(in.int32(), in.int32());
            case 'M' -> message();
            case 'R', 'I', 'U', 'D', 'T' -> change(type);
            case 'Y', 'O' -> {
                // Type and Origin messages are not needed: values arrive as text, and changes of other origins are not
                // sent.
            }
            default -> throw new IOException("PostgreSQL sent an unknown message of logical replication: " + type);
        }
        if (in.remaining() < 0) {
            throw new IOException("PostgreSQL sent a message of logical replication that is too short: " + type);
        }
    }

    private void begin(int xid, boolean streamed) {
        current = transactions.get(xid);
        isStreamed = streamed;
    }

    private OpenTransaction transaction() throws IOException {
        OpenTransaction transaction = current;
        if (transaction == null) {
            throw new IOException("PostgreSQL sent a change outside a transaction");
        }
        return transaction;
    }

    /** Handles a message that the connection truncated because it was too long. */
    private void skip(char type) throws IOException {
        if (type == 'I' || type == 'U' || type == 'D') {
            transactions.drop(transaction());
        } else if (type != 'M') {
            throw new IOException("PostgreSQL sent a message of logical replication that is too long: " + type);
        }
    }

    private void abort(int xid, int subtransaction) throws IOException {
        if (xid == subtransaction) {
            end(xid, false);
        } else {
            transactions.abort(xid, subtransaction);
        }
    }

    private void end(int xid, boolean isCommitted) {
        current = null;
        OpenTransaction ended = transactions.end(xid);
        if (ended != null && (ended.fence() != 0 || ended.hasUncapturedChanges())) {
            fences.forget(ended.fence());
            listener.ended(new EndedTransaction(
                    Integer.toUnsignedLong(xid), ended.fence(), isCommitted, ended.hasUncapturedChanges()));
        }
    }

    /** Reads a logical message. Messages inside a block are transactional: clients sent them, and the node ignores them. */
    private void message() {
        if (current != null) {
            return;
        }
        in.int8(); // Flags.
        in.int64(); // LSN.
        if (in.name().equals(marker)) {
            fences.flushed(Long.parseLong(in.text(in.int32())));
        }
    }

    private void change(char type) throws IOException {
        OpenTransaction transaction = transaction();
        int size = in.remaining();
        int subtransaction = isStreamed ? in.int32() : transaction.xid();
        if (type == 'T') {
            truncate(transaction, subtransaction);
            return;
        }
        int id = in.int32();
        if (type == 'R') {
            transaction.describe(id, relations.read(id, in));
            return;
        }
        Relation relation = transaction.relation(id);
        switch (relation.kind()) {
            case REPLICATED -> addRow(transaction, subtransaction, type, id, size);
            case LARGE_OBJECTS -> {
                if (type == 'I') { // Each node deletes the rows itself.
                    addRow(transaction, subtransaction, type, id, size);
                }
            }
            case FENCES -> {
                if (type == 'I') {
                    fence(transaction, Long.parseLong(texts().getFirst()));
                }
            }
            case DDL -> {
                if (type == 'I') {
                    addDdl(transaction, subtransaction, ddl(texts()), CHANGE_BYTES + 2L * size);
                }
            }
            case MISSING_VALUES -> {
                if (type == 'I') {
                    List<String> row = texts();
                    var missing = new Change.MissingValue(row.get(0), row.get(1), row.get(2), row.get(3));
                    transactions.add(transaction, subtransaction, missing, CHANGE_BYTES + 2L * size);
                }
            }
            case OBJECT_IDS -> {
                if (type == 'I') {
                    transaction.precededBy(texts().getFirst());
                }
            }
            case INTERNAL -> {
                // Each node writes these tables itself, for example the ledger.
            }
        }
    }

    private void addRow(OpenTransaction transaction, int subtransaction, char type, int relationId, int size) {
        if (!transaction.isTooLarge()) {
            Table table = transaction.relation(relationId).table();
            Change change = row(type, transaction.tableIndex(relationId), table);
            long valueBytes = VALUE_BYTES * table.columns().size();
            transactions.add(transaction, subtransaction, change, CHANGE_BYTES + valueBytes + size);
        }
    }

    private void addDdl(OpenTransaction transaction, int subtransaction, Change.DdlStatement ddl, long bytes)
            throws IOException {
        if (ddl.sql().isEmpty()) {
            transactions.withdrawDdl(transaction);
        } else if (ddl.role().isEmpty()) {
            transactions.replaceDdl(
                    transaction, ddl.sql(), !"false".equals(ddl.settings().get("is_required")));
        } else if (listener.isRepeatable(ddl.sql())) {
            transactions.add(transaction, subtransaction, ddl, bytes);
        } else {
            transactions.drop(transaction);
        }
    }

    private void fence(OpenTransaction transaction, long fence) {
        CapturedTransaction captured = transactions.capture(transaction, fence);
        if (captured == null) {
            fences.tooLarge(fence);
        } else {
            fences.captured(captured);
        }
    }

    /** Releases the changes of open transactions. */
    @Override
    public void close() {
        transactions.close();
    }

    private Change row(char type, int index, Table table) {
        char part = (char) in.int8();
        if (type == 'I') {
            return new Change.Insert(index, row(table, false));
        }
        List<Value> old = part == 'N' ? List.of() : row(table, part == 'K');
        if (type == 'D') {
            return new Change.Delete(index, old);
        }
        if (part != 'N') {
            in.int8();
        }
        return new Change.Update(index, old, row(table, false));
    }

    /** Reads one row. In a key row, PostgreSQL sends NULL for columns outside the key; they become {@link Value.Unchanged}. */
    private List<Value> row(Table table, boolean isKey) {
        int count = in.int16();
        var row = new ArrayList<Value>(count);
        for (int i = 0; i < count; i++) {
            Value value = value();
            row.add(isKey && !table.columns().get(i).isKey() ? Value.Unchanged.UNCHANGED : value);
        }
        return row;
    }

    private Value value() {
        return switch (in.int8()) {
            case 'n' -> Value.Null.NULL;
            case 'u' -> Value.Unchanged.UNCHANGED;
            default -> new Value.Text(in.text(in.int32()));
        };
    }

    private void truncate(OpenTransaction transaction, int subtransaction) {
        int count = in.int32();
        int options = in.int8();
        var tables = new ArrayList<Integer>(count);
        for (int i = 0; i < count; i++) {
            int id = in.int32();
            Relation relation = transaction.relation(id);
            if (relation.kind() == Relation.Kind.REPLICATED) {
                tables.add(transaction.tableIndex(id));
            }
        }
        if (!tables.isEmpty()) {
            var change = new Change.Truncate(tables, (options & 1) != 0, (options & 2) != 0);
            transactions.add(transaction, subtransaction, change, CHANGE_BYTES + 32L * count);
        }
    }

    /** Reads a row of one of the node's own tables. These rows contain no NULL. */
    private List<String> texts() {
        in.int8();
        int count = in.int16();
        var texts = new ArrayList<String>(count);
        for (int i = 0; i < count; i++) {
            texts.add(value() instanceof Value.Text(String text) ? text : "");
        }
        return texts;
    }

    private static Change.DdlStatement ddl(List<String> row) {
        List<String> names = TextArray.parse(row.get(2));
        List<String> values = TextArray.parse(row.get(3));
        var settings = new TreeMap<String, String>();
        for (int i = 0; i < names.size(); i++) {
            settings.put(names.get(i).toLowerCase(Locale.ROOT), values.get(i));
        }
        return new Change.DdlStatement(row.get(0), row.get(1), settings);
    }
}
