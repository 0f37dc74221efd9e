package io.omnisql.node.transaction;

import io.omnisql.node.changes.ChangesCodec;
import io.omnisql.node.codec.ByteReader;
import io.omnisql.node.codec.ByteWriter;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.sql.RequestId;
import io.omnisql.node.transaction.TransactionEntry.EpochChange;
import io.omnisql.node.transaction.TransactionEntry.Finish;
import io.omnisql.node.transaction.TransactionEntry.Part;
import io.omnisql.node.transaction.TransactionEntry.Parts;
import io.omnisql.node.transaction.TransactionEntry.PartsAbandoned;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import io.omnisql.omnipaxos.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes log entries for transactions and epochs. The first byte distinguishes them from commands. */
public final class TransactionEntryCodec {
    private static final byte TRANSACTION = 3;
    private static final byte EPOCH = 4;
    private static final byte PART = 5;
    private static final byte PARTS_ABANDONED = 6;
    private static final byte PREPARE = 8;
    private static final byte FINISH = 9;

    private final int bytesMax;

    /** @param bytesMax maximum size of an entry */
    public TransactionEntryCodec(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Whether these are the bytes of such an entry. */
    public static boolean isTransactional(byte[] entry) {
        return entry.length > 0
                && switch (entry[0]) {
                    case TRANSACTION, EPOCH, PART, PARTS_ABANDONED, PREPARE, FINISH -> true;
                    default -> false;
                };
    }

    /**
     * Encodes an entry.
     *
     * @throws IllegalArgumentException if the entry would be too large
     */
    public byte[] encode(TransactionEntry entry) {
        var out = new ByteWriter(bytesMax, IllegalArgumentException::new);
        switch (entry) {
            case Transaction transaction -> {
                out.writeByte(TRANSACTION);
                write(out, transaction);
            }
            case Prepare prepare -> {
                out.writeByte(PREPARE);
                write(out, prepare.transaction());
                out.writeText(prepare.gid());
                write(out, prepare.state());
            }
            case Finish finish -> {
                out.writeByte(FINISH);
                write(out, finish.requestId());
                out.writeText(finish.gid());
                out.writeText(finish.role());
                out.writeBoolean(finish.commits());
            }
            case Part part -> {
                out.writeByte(PART);
                write(out, part.requestId());
                out.writeLong(part.epoch());
                write(out, part.transaction());
                out.writeVarint(part.number());
                out.writeVarint(part.bytes().length);
                out.writeBytes(part.bytes());
            }
            case PartsAbandoned abandoned -> {
                out.writeByte(PARTS_ABANDONED);
                write(out, abandoned.requestId());
                out.writeLong(abandoned.epoch());
                write(out, abandoned.transaction());
            }
            case EpochChange(RequestId requestId, long number, NodeId executor) -> {
                out.writeByte(EPOCH);
                write(out, requestId);
                out.writeLong(number);
                out.writeLong(executor == null ? 0 : executor.value());
            }
        }
        return out.toByteArray();
    }

    /**
     * Decodes an entry; null if it is of another kind.
     *
     * @throws IllegalArgumentException if the entry is of this kind but damaged
     */
    public static @Nullable TransactionEntry decode(byte[] entry) {
        if (!isTransactional(entry)) {
            return null;
        }
        var in = new ByteReader(entry, IllegalArgumentException::new);
        int kind = in.readByte();
        RequestId requestId = readRequestId(in);
        TransactionEntry decoded = switch (kind) {
            case TRANSACTION -> readTransaction(in, requestId);
            case PREPARE ->
                new Prepare(
                        readTransaction(in, requestId),
                        in.readText(),
                        new PreparedState(in.readText(), in.readText(), in.readLong(), readLocks(in)));
            case FINISH -> new Finish(requestId, in.readText(), in.readText(), in.readBoolean());
            case PART ->
                new Part(requestId, in.readLong(), readRequestId(in), in.readVarint(), in.readBytes(in.readVarint()));
            case PARTS_ABANDONED -> new PartsAbandoned(requestId, in.readLong(), readRequestId(in));
            default -> readEpochChange(in, requestId);
        };
        in.expectEnd();
        return decoded;
    }

    private static Transaction readTransaction(ByteReader in, RequestId requestId) {
        return new Transaction(
                requestId,
                in.readLong(),
                in.readText(),
                in.readLong(),
                in.readBoolean(),
                readResults(in),
                new Parts(in.readVarint(), in.readBoolean(), in.readInt()),
                ChangesCodec.decode(in.readBytes(in.readVarint())));
    }

    private static EpochChange readEpochChange(ByteReader in, RequestId requestId) {
        long number = in.readLong();
        long executor = in.readLong();
        return new EpochChange(requestId, number, executor == 0 ? null : new NodeId(executor));
    }

    private static RequestId readRequestId(ByteReader in) {
        return new RequestId(in.readLong(), in.readLong(), in.readLong());
    }

    private static List<PreparedState.Lock> readLocks(ByteReader in) {
        List<PreparedState.Lock> locks = new ArrayList<>();
        for (int count = in.readShortCount(); count > 0; count--) {
            locks.add(new PreparedState.Lock(in.readText(), in.readText(), in.readText()));
        }
        return locks;
    }

    private void write(ByteWriter out, Transaction transaction) {
        write(out, transaction.requestId());
        out.writeLong(transaction.epoch());
        out.writeText(transaction.sessionUser());
        out.writeLong(transaction.timeMicros());
        out.writeBoolean(transaction.isKeyed());
        write(out, transaction.results());
        out.writeVarint(transaction.parts().count());
        out.writeBoolean(transaction.parts().hasDdl());
        out.writeInt(transaction.parts().checksum());
        byte[] changes = ChangesCodec.encode(transaction.changes(), bytesMax);
        out.writeVarint(changes.length);
        out.writeBytes(changes);
    }

    private static void write(ByteWriter out, PreparedState state) {
        out.writeText(state.name());
        out.writeText(state.owner());
        out.writeLong(state.xid());
        out.writeVarint(state.locks().size());
        for (PreparedState.Lock lock : state.locks()) {
            out.writeText(lock.schema());
            out.writeText(lock.name());
            out.writeText(lock.mode());
        }
    }

    private static void write(ByteWriter out, RequestId requestId) {
        out.writeLong(requestId.sessionHigh());
        out.writeLong(requestId.sessionLow());
        out.writeLong(requestId.sequence());
    }

    private static void write(ByteWriter out, List<StatementResult> results) {
        out.writeVarint(results.size());
        for (StatementResult result : results) {
            out.writeText(result.sqlState() == null ? "" : result.sqlState());
            out.writeVarint(result.wire().length);
            out.writeBytes(result.wire());
        }
    }

    private static List<StatementResult> readResults(ByteReader in) {
        List<StatementResult> results = new ArrayList<>();
        for (int count = in.readShortCount(); count > 0; count--) {
            String sqlState = in.readText();
            results.add(new StatementResult(in.readBytes(in.readVarint()), sqlState.isEmpty() ? null : sqlState));
        }
        return results;
    }
}
