package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.ConfigurationState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * The first block of a segment. It contains the log's whole state except the entries, so older segments can be deleted once nobody
 * needs their entries.
 *
 * @param logId random id of the log, to recognize segments of other logs
 * @param configurationId the configuration that the log belongs to
 * @param number number of the segment, from 1
 * @param capacity the durable size of the file when it got its name; it then read as zeros, written or as a hole
 * @param previousEnd offset at which the records of the previous segment end
 * @param head the state before the segment's first record
 */
record SegmentHeader(long logId, long configurationId, long number, int capacity, int previousEnd, LogHead head) {
    /** The first record starts after a whole block, so a torn write of a record cannot damage the header. */
    static final int BYTES = 4096;

    private static final long MAGIC = 0x4F4D4E4957414C0AL; // "OMNIWAL\n"
    private static final int VERSION = 2;
    private static final int CHECKED_FROM = Long.BYTES + Integer.BYTES;

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.position(CHECKED_FROM);
        out.putInt(VERSION).putLong(logId).putLong(configurationId).putLong(number);
        out.putInt(capacity).putInt(previousEnd);
        BatchCodec.encode(head.promise(), out);
        BatchCodec.encode(head.acceptedRound(), out);
        out.putLong(head.decidedIndex()).putLong(head.compactedIndex()).putLong(head.acceptedIndex());
        ConfigurationStateCodec.encodeOptional(head.configurationState(), out);
        out.putLong(0, MAGIC).putInt(Long.BYTES, checksum(out));
        return out.clear();
    }

    /** Throws {@link IllegalArgumentException} for a newer format. So every format must keep magic number, checksum and version in place. */
    static SegmentHeader decode(Path file, ByteBuffer in) throws LogCorruptionException {
        require(in.limit() >= BYTES, file, "the file is too short for a segment's header");
        require(in.getLong(0) == MAGIC, file, "this is no segment of a log");
        require(in.getInt(Long.BYTES) == checksum(in), file, "the checksum of the segment's header is wrong");
        ByteBuffer fields = in.duplicate().position(CHECKED_FROM);
        int version = fields.getInt();
        if (version > VERSION) {
            throw new IllegalArgumentException(
                    "omnisql.node.data-folder: " + file + " was written by a newer release (format " + version
                            + "; this release reads format " + VERSION + "). Run it with that release");
        }
        require(version == VERSION, file, "format version " + version + " is unknown, this program knows " + VERSION);
        return new SegmentHeader(
                fields.getLong(),
                fields.getLong(),
                fields.getLong(),
                fields.getInt(),
                fields.getInt(),
                decodeHead(fields));
    }

    private static LogHead decodeHead(ByteBuffer in) {
        Ballot promise = BatchCodec.decodeBallot(in);
        Ballot acceptedRound = BatchCodec.decodeBallot(in);
        long decidedIndex = in.getLong();
        long compactedIndex = in.getLong();
        long acceptedIndex = in.getLong();
        ConfigurationState configurationState = ConfigurationStateCodec.decodeOptional(in);
        return new LogHead(configurationState, promise, acceptedRound, decidedIndex, compactedIndex, acceptedIndex);
    }

    private static int checksum(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.slice(CHECKED_FROM, BYTES - CHECKED_FROM));
        return (int) crc.getValue();
    }

    private static void require(boolean holds, Path file, String otherwise) throws LogCorruptionException {
        if (!holds) {
            throw new LogCorruptionException(file, 0, otherwise);
        }
    }
}
