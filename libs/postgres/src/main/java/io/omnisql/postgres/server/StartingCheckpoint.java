package io.omnisql.postgres.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalInt;

/** The checkpoint at which the next recovery begins: that of {@code backup_label} if there is one, otherwise that of {@code pg_control}. */
final class StartingCheckpoint {
    private static final int PAGE_BYTES = 8192;
    private static final int PAGE_HEADER_BYTES = 24;
    private static final int SEGMENT_HEADER_BYTES = 40;

    /** The record's header, and the kind and length of its data. */
    private static final int OFFSET_IN_RECORD = 26;

    private static final int OFFSET_IN_CONTROL = 40;

    private StartingCheckpoint() {}

    /**
     * Its next transaction id. Empty if this WAL lacks the label's checkpoint. The id in {@code pg_control} is only a substitute: a replay
     * raises it to that of each later checkpoint.
     */
    static OptionalInt nextTransaction(DataFolder files, WalSegments wal) throws IOException {
        ControlFile control = files.control();
        Optional<BackupLabel> label = files.backupLabel();
        long checkpoint = label.map(BackupLabel::checkpoint).orElse(control.checkpoint());
        long redo = label.map(BackupLabel::redo).orElse(control.redo());
        int field = OFFSET_IN_RECORD + Internals.of(control.version()).control().nextXid() - OFFSET_IN_CONTROL;
        ByteBuffer record = read(wal, checkpoint, field + Integer.BYTES);
        if (!record.hasRemaining() && record.getLong(OFFSET_IN_RECORD) == redo) {
            return OptionalInt.of(record.getInt(field));
        }
        return label.isPresent() ? OptionalInt.empty() : OptionalInt.of(control.nextTransaction());
    }

    /** The start of a record, without the headers of pages. The buffer stays incomplete if the WAL ends first. */
    private static ByteBuffer read(WalSegments wal, long start, int bytes) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        long position = start;
        while (record.hasRemaining()) {
            if (position % PAGE_BYTES == 0) {
                position += position % WalSegments.BYTES == 0 ? SEGMENT_HEADER_BYTES : PAGE_HEADER_BYTES;
            }
            ByteBuffer segment = wal.read(position / WalSegments.BYTES);
            int offset = (int) (position % WalSegments.BYTES);
            int count = Math.min(record.remaining(), PAGE_BYTES - offset % PAGE_BYTES);
            if (segment.limit() < offset + count) {
                break;
            }
            record.put(segment.slice(offset, count));
            position += count;
        }
        return record;
    }
}
