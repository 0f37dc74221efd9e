package io.omnisql.node.replication.wal;

import io.omnisql.postgres.server.Internals;
import io.omnisql.session.cluster.WatchedWrite;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes commits, truncations and logical messages, by the layouts in PostgreSQL's {@code xact.h}, {@code storage_xlog.h}
 * and {@code replication/message.h}.
 */
final class Records {
    private static final int XLOG = 0;
    private static final int TRANSACTION = 1;
    private static final int STORAGE = 2;
    private static final int HEAP2 = 9;
    private static final int HEAP = 10;
    private static final int SEQUENCE = 15;
    private static final int LOGICAL_MESSAGE = 21;

    /** Insert, delete, update and HOT update, from {@code heapam_xlog.h}. */
    private static final Set<Integer> ROW_OPERATIONS = Set.of(0x00, 0x10, 0x20, 0x40);

    private static final int MULTI_INSERT = 0x50;
    private static final int UPDATE_IN_PLACE = 0x70;
    private static final int BLOCK_HAS_IMAGE = 0x10;
    private static final int IMAGE_HAS_HOLE = 0x01;
    private static final int IMAGE_IS_COMPRESSED = 0x1C;
    private static final int BLOCK_HEADER_BYTES_MAX = 27;

    private static final int SHUTDOWN_CHECKPOINT = 0x00;
    private static final int SEGMENT_SWITCH = 0x40;
    private static final int RESTORE_POINT = 0x70;
    private static final int END_OF_RECOVERY = 0x90;
    private static final int TRUNCATE = 0x20;
    private static final int OPERATION_MASK = 0x70;
    private static final int COMMIT = 0x00;
    private static final int COMMIT_PREPARED = 0x30;
    private static final int PREPARE = 0x10;
    private static final int ABORT = 0x20;
    private static final int ABORT_PREPARED = 0x40;
    private static final int HAS_PARTS = 0x80;

    private static final int HAS_DATABASE = 0x1;
    private static final int HAS_SUBTRANSACTIONS = 0x2;
    private static final int HAS_FILES = 0x4;
    private static final int HAS_INVALIDATIONS = 0x8;
    private static final int HAS_STATISTICS = 0x100;

    private static final int SHORT_DATA = 255;
    private static final int LONG_DATA = 254;
    private static final int ORIGIN = 253;

    private static final int MESSAGE_HEADER_BYTES = 24;
    private static final int MESSAGE_RECORD_BYTES_MAX = WatchedWrite.CONTENT_BYTES_MAX + 256;
    private static final int TRUNCATE_RECORD_BYTES_MAX = 256;
    private static final int COMMIT_RECORD_BYTES_MAX = 16 << 20;
    private static final byte[] PREFIX = (WatchedWrite.PREFIX + "\0").getBytes(StandardCharsets.US_ASCII);

    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");
    private static final int PREPARED_AT_OFFSET = 16;

    /** The time, or the name of a restore point, is within so many bytes after the header, however large the record is. */
    private static final int TIME_BYTES = 96;

    private Records() {}

    private static int length(ByteBuffer header) {
        return header.getInt(0);
    }

    private static int transaction(ByteBuffer header) {
        return header.getInt(4);
    }

    private static int operation(ByteBuffer header) {
        return header.get(16) & OPERATION_MASK;
    }

    private static int resourceManager(ByteBuffer header) {
        return header.get(17);
    }

    static boolean isSegmentSwitch(ByteBuffer header) {
        return isOfXlog(header, SEGMENT_SWITCH);
    }

    private static boolean isOfXlog(ByteBuffer header, int kind) {
        return resourceManager(header) == XLOG && (header.get(16) & 0xF0) == kind;
    }

    private static boolean isRestart(ByteBuffer header) {
        return isOfXlog(header, SHUTDOWN_CHECKPOINT) || isOfXlog(header, END_OF_RECOVERY);
    }

    /** In a shared catalog only DROP DATABASE does that. It has its id from deleting the dependencies on roles; vacuum has none. */
    private static boolean updatesInPlaceWithId(ByteBuffer header) {
        return resourceManager(header) == HEAP && operation(header) == UPDATE_IN_PLACE && transaction(header) != 0;
    }

    private static boolean isCommitWithParts(ByteBuffer header) {
        return operation(header) == COMMIT_PREPARED
                || (operation(header) == COMMIT && (header.get(16) & HAS_PARTS) != 0);
    }

    /** A buffer for as many bytes after this header as this listener needs; null if it needs none. */
    static @Nullable ByteBuffer bodyFor(ByteBuffer header, RecordListener listener) {
        if (listener instanceof TimeListener) {
            boolean isNeeded = resourceManager(header) == TRANSACTION
                    || isRestart(header)
                    || isOfXlog(header, RESTORE_POINT)
                    || updatesInPlaceWithId(header);
            return isNeeded ? ByteBuffer.allocate(TIME_BYTES) : null;
        }
        if (listener instanceof RowListener && changesRows(header)) {
            return ByteBuffer.allocate(BLOCK_HEADER_BYTES_MAX);
        }
        return needsBody(header) ? ByteBuffer.allocate(length(header) - header.capacity()) : null;
    }

    /** Tells the listener of a verified record that has a body for it. Throws {@link InvalidWal} if that is too short. */
    static void reportTime(long start, ByteBuffer header, ByteBuffer body, TimeListener listener) throws InvalidWal {
        if (resourceManager(header) == TRANSACTION) {
            reportTransaction(start, header, body, listener);
        } else if (isRestart(header)) {
            listener.restarted();
        } else if (isOfXlog(header, RESTORE_POINT)) {
            listener.restorePoint(pointName(body));
        } else if (body.getInt(locator(body) + 4) == 0) {
            listener.dropBegan(transaction(header));
        }
    }

    private static void reportTransaction(long start, ByteBuffer header, ByteBuffer body, TimeListener listener)
            throws InvalidWal {
        switch (operation(header)) {
            case COMMIT, ABORT, COMMIT_PREPARED, ABORT_PREPARED ->
                listener.ended(transaction(header), time(start, body, 0));
            case PREPARE -> listener.prepared(time(start, body, PREPARED_AT_OFFSET));
            default -> {} // Assignments and invalidations have no time.
        }
    }

    /** The name follows a time, and ends with a zero. */
    private static String pointName(ByteBuffer body) {
        String padded = StandardCharsets.UTF_8
                .decode(mainData(body).position(Long.BYTES))
                .toString();
        return padded.split("\0", 2)[0];
    }

    private static Instant time(long start, ByteBuffer body, int offset) throws InvalidWal {
        try {
            return POSTGRES_EPOCH.plus(mainData(body).getLong(offset), ChronoUnit.MICROS);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException outsideTheBody) {
            throw new InvalidWal(start, "wrong record body");
        }
    }

    private static boolean needsBody(ByteBuffer header) {
        return switch (resourceManager(header)) {
            case LOGICAL_MESSAGE -> length(header) <= MESSAGE_RECORD_BYTES_MAX;
            case STORAGE -> operation(header) == TRUNCATE && length(header) <= TRUNCATE_RECORD_BYTES_MAX;
            case TRANSACTION -> isCommitWithParts(header) && length(header) <= COMMIT_RECORD_BYTES_MAX;
            default -> false;
        };
    }

    /**
     * Returns what to tell a listener about a verified record.
     *
     * @param start where the record begins
     * @throws InvalidWal if the body is shorter than its fields say
     */
    static Consumer<RecordListener> decode(
            Internals internals, long start, ByteBuffer header, @Nullable ByteBuffer body) throws InvalidWal {
        boolean isOfTransaction = resourceManager(header) == TRANSACTION;
        if (body == null) {
            return isOfTransaction && operation(header) == COMMIT
                    ? commit(transaction(header), isCommitWithParts(header))
                    : _ -> {};
        }
        try {
            if (changesRows(header)) {
                return rowChange(body.order(ByteOrder.LITTLE_ENDIAN));
            }
            ByteBuffer data = mainData(body);
            if (resourceManager(header) == STORAGE) {
                return truncation(data.getInt(8), data.getInt(12));
            }
            if (!isOfTransaction) {
                return message(transaction(header), data);
            }
            boolean invalidates = (data.getInt(Long.BYTES) & HAS_INVALIDATIONS) != 0;
            return commit(
                    operation(header) == COMMIT ? transaction(header) : preparedTransaction(internals, data),
                    invalidates);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException outsideTheBody) {
            throw new InvalidWal(start, "wrong record body");
        }
    }

    private static Consumer<RecordListener> commit(int transaction, boolean changesCatalog) {
        return listener -> {
            listener.committed(transaction);
            if (changesCatalog) {
                listener.catalogChanged();
            }
        };
    }

    private static boolean changesRows(ByteBuffer header) {
        return switch (resourceManager(header)) {
            case HEAP -> ROW_OPERATIONS.contains(operation(header));
            case HEAP2 -> operation(header) == MULTI_INSERT;
            case SEQUENCE -> true;
            default -> false;
        };
    }

    /** The header of the first block has 4 bytes, perhaps 5 or 7 about a page image, and then tablespace, database and file. */
    private static int locator(ByteBuffer block) {
        int locator = 4;
        if ((block.get(1) & BLOCK_HAS_IMAGE) != 0) {
            locator += (block.get(8) & IMAGE_HAS_HOLE) != 0 && (block.get(8) & IMAGE_IS_COMPRESSED) != 0 ? 7 : 5;
        }
        return locator;
    }

    private static Consumer<RecordListener> rowChange(ByteBuffer block) {
        int locator = locator(block);
        int database = block.getInt(locator + 4);
        int fileNumber = block.getInt(locator + 8);
        return listener -> ((RowListener) listener).rowsChanged(database, fileNumber);
    }

    private static Consumer<RecordListener> truncation(int database, int fileNumber) {
        return listener -> listener.truncated(database, fileNumber);
    }

    private static Consumer<RecordListener> message(int transaction, ByteBuffer data) {
        boolean isTransactional = data.get(4) != 0;
        if (data.getLong(8) != PREFIX.length
                || !data.slice(MESSAGE_HEADER_BYTES, PREFIX.length).equals(ByteBuffer.wrap(PREFIX))) {
            return _ -> {};
        }
        ByteBuffer content = data.position(MESSAGE_HEADER_BYTES + PREFIX.length).slice();
        return isTransactional
                ? listener -> listener.message(transaction, content)
                : listener -> listener.dropped(content);
    }

    /** These records refer to no pages: before the main data they can only name an origin and a top-level transaction. */
    private static ByteBuffer mainData(ByteBuffer body) {
        body.flip();
        while (true) {
            int id = Byte.toUnsignedInt(body.get());
            int length = switch (id) {
                case SHORT_DATA -> Byte.BYTES;
                case ORIGIN -> Short.BYTES;
                default -> Integer.BYTES;
            };
            body.position(body.position() + length);
            if (id == SHORT_DATA || id == LONG_DATA) {
                return body.slice().order(ByteOrder.LITTLE_ENDIAN);
            }
        }
    }

    private static int preparedTransaction(Internals internals, ByteBuffer data) {
        int parts = data.position(Long.BYTES).getInt();
        data.position(data.position() + ((parts & HAS_DATABASE) == 0 ? 0 : 8));
        skipArray(data, parts & HAS_SUBTRANSACTIONS, 4);
        skipArray(data, parts & HAS_FILES, 12);
        skipArray(data, parts & HAS_STATISTICS, internals.statisticsItemBytes());
        skipArray(data, parts & HAS_INVALIDATIONS, 16);
        return data.getInt();
    }

    private static void skipArray(ByteBuffer data, int isPresent, int elementBytes) {
        if (isPresent != 0) {
            int count = data.getInt();
            data.position(data.position() + count * elementBytes);
        }
    }
}
