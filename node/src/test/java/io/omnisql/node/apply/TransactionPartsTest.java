package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.changes.Change;
import io.omnisql.node.changes.ChangesCodec;
import io.omnisql.node.changes.Table;
import io.omnisql.node.changes.Table.Column;
import io.omnisql.node.changes.Table.Identity;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.changes.Value;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.node.transaction.TransactionEntryCodec;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule R12: applies the entries of a large transaction on another node. */
class TransactionPartsTest {
    private static final int BYTES_MAX = 1 << 20;
    private static final int ROWS = 5_000;
    private static final int ROWS_IN_CHUNK = 700;
    private static final int PART_BYTES = 10_000;
    private static final RequestId TRANSACTION = new RequestId(7, 7, 7);
    private static final Table TABLE =
            new Table("public", "t", Identity.KEY, List.of(new Column("k", true), new Column("v", false)));

    private AppliedNode node;
    private long nextId;

    @BeforeEach
    void start() throws Exception {
        node = AppliedNode.start();
        decide(new EpochChange(id(), 1, new NodeId(2)));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void partsTakeEffectOnceWithTheirTransaction() throws Exception {
        List<Part> parts = parts(1);
        for (Part part : parts) {
            decide(part, part); // The outcome of the proposal was unknown, so it was repeated.
        }
        assertThat(node.value("SELECT count(*) FROM t")).isEqualTo("0");
        assertThat(storedParts()).isEqualTo(parts.size());
        node.restart();

        Transaction last = transaction(1, parts);
        decide(last, last);

        assertThat(node.value("SELECT count(*) || ' ' || sum(k) || ' ' || max(v) FROM t"))
                .isEqualTo(ROWS + " " + (long) ROWS * (ROWS - 1) / 2 + " v999");
        assertThat(storedParts()).isZero();
    }

    /** Rule R13. */
    @Test
    void partsAreDeletedAtTheEndOfTheirEpoch() throws Exception {
        List<Part> parts = parts(1);
        decide(parts.toArray(TransactionEntry[]::new));
        decide(new EpochChange(id(), 2, new NodeId(3)));
        assertThat(storedParts()).isZero();

        decide(parts(1).toArray(TransactionEntry[]::new));
        decide(transaction(1, parts));

        assertThat(storedParts()).isZero();
        assertThat(node.value("SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void partsOfARolledBackTransactionAreDeleted() throws Exception {
        decide(parts(1).toArray(TransactionEntry[]::new));
        decide(new PartsAbandoned(id(), 1, TRANSACTION));

        assertThat(storedParts()).isZero();
    }

    /** PostgreSQL must not send these changes to the change stream again. */
    @Test
    void writesOfTheApplierHaveAReplicationOrigin() throws Exception {
        node.value("SELECT pg_create_logical_replication_slot('test', 'test_decoding')::text");
        List<Part> parts = parts(1);
        decide(parts.toArray(TransactionEntry[]::new));
        decide(transaction(1, parts));
        assertThat(node.value("SELECT count(*) FROM t")).isEqualTo(Integer.toString(ROWS));

        assertThat(node.value(
                        "SELECT count(*) FROM pg_logical_slot_peek_changes('test', NULL, NULL, 'only-local', 'on')"
                                + " WHERE data LIKE 'table %'"))
                .isEqualTo("0");
    }

    private RequestId id() {
        return new RequestId(1, 2, nextId++);
    }

    private void decide(TransactionEntry... entries) throws Exception {
        var codec = new TransactionEntryCodec(BYTES_MAX);
        for (TransactionEntry entry : entries) {
            node.decided(new Entry.Command(codec.encode(entry)));
        }
        node.awaitAll();
    }

    private long storedParts() throws Exception {
        return Long.parseLong(node.value(
                "SELECT count(DISTINCT (session_high, session_low, sequence, number)) FROM omnisql.transaction_parts"));
    }

    private Transaction transaction(long epoch, List<Part> parts) {
        var checksum = new CRC32C();
        parts.forEach(part -> checksum.update(part.bytes()));
        return new Transaction(
                TRANSACTION,
                epoch,
                "app",
                1,
                false,
                List.of(),
                new Parts(parts.size(), false, (int) checksum.getValue()),
                new TransactionChanges(List.of(), List.of()));
    }

    private List<Part> parts(long epoch) {
        var bytes = ByteBuffer.allocate(BYTES_MAX);
        for (int first = 0; first < ROWS; first += ROWS_IN_CHUNK) {
            List<Change> rows = new ArrayList<>();
            for (int k = first; k < Math.min(ROWS, first + ROWS_IN_CHUNK); k++) {
                rows.add(new Change.Insert(0, List.of(text("" + k), text("v" + k))));
            }
            ByteBuffer chunk = ChangesCodec.encodeChunk(List.of(TABLE), first == 0 ? 0 : 1, rows, BYTES_MAX);
            bytes.putInt(chunk.remaining()).put(chunk);
        }
        List<Part> parts = new ArrayList<>();
        for (int from = 0; from < bytes.position(); from += PART_BYTES) {
            byte[] slice = Arrays.copyOfRange(bytes.array(), from, Math.min(from + PART_BYTES, bytes.position()));
            parts.add(new Part(id(), epoch, TRANSACTION, parts.size(), slice));
        }
        return parts;
    }

    private static Value text(String text) {
        return new Value.Text(text);
    }
}
