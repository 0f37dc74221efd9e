package io.omnisql.postgres.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;

/** A source of WAL segments. */
@FunctionalInterface
public interface WalSegments {
    /** The size of a segment. */
    int BYTES = 16 << 20;

    /** The bytes of the segment with this number, from its start and as far as they are known. */
    ByteBuffer read(long segment) throws IOException;

    /** Those of {@code pg_wal}. Of the files of one segment PostgreSQL reads that with the highest timeline. */
    static WalSegments of(DataFolder files) {
        return segment -> {
            String suffix = nameWithoutTimeline(segment * BYTES);
            for (String name : files.walFiles().reversed()) {
                if (name.endsWith(suffix)) {
                    try (InputStream in = Channels.newInputStream(files.openWal(name))) {
                        return ByteBuffer.wrap(in.readNBytes(BYTES));
                    }
                }
            }
            return ByteBuffer.allocate(0);
        };
    }

    /** The end of the name of the segment with this position. */
    static String nameWithoutTimeline(long position) {
        return "%08X%08X".formatted(position >>> Integer.SIZE, Integer.divideUnsigned((int) position, BYTES));
    }
}
