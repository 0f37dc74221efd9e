package io.omnisql.node.apply;

import io.omnisql.node.changes.ChunkReader;
import io.omnisql.node.changes.TransactionChanges;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the parts of large transactions whose own entries have not been applied yet. Uses the ledger's session. The executor stores them
 * too: if its PostgreSQL stops before the transaction has committed there, the applier applies the changes from here.
 */
final class PartTable {
    private static final int INT4 = 23;
    private static final int INT8 = 20;
    private static final int BYTEA = 17;
    private static final int[] TYPES = {INT8, INT8, INT8, INT4, BYTEA};

    private static final String INSERT = """
            INSERT INTO omnisql.transaction_parts (session_high, session_low, sequence, number, slice, bytes)
            SELECT $1, $2, $3, $4, slice, substr($5, slice * 8000 + 1, 8000) FROM generate_series(0, length($5) / 8000) AS slice
            ON CONFLICT DO NOTHING""";

    private static final String OF_TRANSACTION =
            " FROM omnisql.transaction_parts WHERE session_high = $1::bigint AND session_low = $2::bigint AND sequence = $3::bigint";

    private final PostgresSession session;

    PartTable(PostgresSession session) {
        this.session = session;
    }

    /** Adds the statement that stores a part to an open transaction of the ledger. */
    static void addTo(Pipeline pipeline, Part part) {
        RequestId id = part.transaction();
        pipeline.control(
                0,
                INSERT,
                TYPES,
                LedgerRecord.int8(id.sessionHigh()),
                LedgerRecord.int8(id.sessionLow()),
                LedgerRecord.int8(id.sequence()),
                LedgerRecord.int4(part.number()),
                part.bytes());
    }

    /** Deletes the parts of a transaction that has committed, or never will. */
    void delete(RequestId transaction) throws IOException {
        session.rows("DELETE" + OF_TRANSACTION, key(transaction));
    }

    /**
     * Reads all changes of a transaction, one chunk at a time. Fails if the parts do not match the checksum in the transaction's own
     * entry.
     */
    Changes changes(Transaction transaction) {
        return new Changes(transaction);
    }

    /** The changes of one transaction. See {@link #changes}. */
    final class Changes {
        private final Transaction transaction;
        private final CheckedInputStream bytes;
        private final ChunkReader chunks;
        private boolean isOver;

        private Changes(Transaction transaction) {
            this.transaction = transaction;
            this.bytes = new CheckedInputStream(new SequenceInputStream(new Parts(transaction)), new CRC32C());
            this.chunks = new ChunkReader(bytes);
        }

        /** The next chunk; null at the end. */
        @Nullable
        TransactionChanges next() throws IOException {
            if (isOver) {
                return null;
            }
            TransactionChanges chunk;
            try {
                chunk = chunks.next();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
            if (chunk != null) {
                return chunk;
            }
            isOver = true;
            if ((int) bytes.getChecksum().getValue() != transaction.parts().checksum()) {
                throw new IOException("The stored parts of a large transaction do not match the checksum in the log");
            }
            return transaction.changes();
        }
    }

    /** Reads one part at a time. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream needs an Enumeration.
    private final class Parts implements Enumeration<InputStream> {
        private final Transaction transaction;
        private int next;

        private Parts(Transaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public boolean hasMoreElements() {
            return next < transaction.parts().count();
        }

        @Override
        public InputStream nextElement() {
            if (!hasMoreElements()) {
                throw new NoSuchElementException();
            }
            try {
                return new ByteArrayInputStream(read(transaction.requestId(), next++));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private byte[] read(RequestId transaction, int number) throws IOException {
        List<String> values = new ArrayList<>(List.of(key(transaction)));
        values.add(Integer.toString(number));
        var rows = session.rows(
                "SELECT encode(string_agg(bytes, '' ORDER BY slice), 'hex')" + OF_TRANSACTION
                        + " AND number = $4::int GROUP BY number",
                values.toArray(String[]::new));
        if (rows.isEmpty()) {
            throw new IOException("Part " + number + " of a large transaction is missing");
        }
        return HexFormat.of().parseHex(String.valueOf(rows.getFirst()[0]));
    }

    private static String[] key(RequestId id) {
        return new String[] {
            Long.toString(id.sessionHigh()), Long.toString(id.sessionLow()), Long.toString(id.sequence())
        };
    }
}
