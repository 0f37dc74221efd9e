package io.omnisql.node.replication.snapshot;

import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Encodes requests and responses about snapshots. Each ends with a CRC32C. */
final class SnapshotCodec {
    private static final byte VERSION = 2;
    private static final int CHECK_BYTES = Integer.BYTES;
    private static final byte PART = 0;
    private static final byte NOT_YET = 1;
    private static final byte END = 2;

    /** The last field of an {@link OpenRequest} and of {@link Opened}. Without it, release 0.2.0 uses another checksum. */
    private static final byte WITH_CRC = 1;

    private SnapshotCodec() {}

    /** Requests a snapshot of at least this many entries. */
    record OpenRequest(long minimumIndex) {}

    /** The response of a peer to an {@link OpenRequest}. */
    record Opened(long id) {}

    /** Requests the part of a snapshot that starts at {@code offset}, in bytes. */
    record ReadRequest(long id, long offset) {
        /** Asks the peer to keep its log from this index on. */
        static ReadRequest hold(long index) {
            return new ReadRequest(0, index);
        }

        boolean isHold() {
            return id == 0;
        }
    }

    /** The response of a peer to a {@link ReadRequest}. */
    sealed interface ReadAnswer {
        /** The next bytes. */
        record Part(ByteBuffer bytes) implements ReadAnswer {}

        /** The next bytes do not exist yet, because the snapshot is still being taken; the client must ask again. */
        record NotYet() implements ReadAnswer {}

        /** The snapshot has ended. */
        record End(SnapshotContents contents) implements ReadAnswer {}
    }

    static byte[] encode(OpenRequest request) {
        return checked(Long.BYTES + 1, out -> out.putLong(request.minimumIndex).put(WITH_CRC));
    }

    static OpenRequest decodeOpenRequest(byte[] bytes) throws IOException {
        return new OpenRequest(opened(ByteBuffer.wrap(bytes), Long.BYTES + 1).getLong());
    }

    static byte[] encode(Opened answer) {
        return checked(Long.BYTES + 1, out -> out.putLong(answer.id).put(WITH_CRC));
    }

    static Opened decodeOpened(byte[] bytes) throws IOException {
        return new Opened(opened(ByteBuffer.wrap(bytes), Long.BYTES + 1).getLong());
    }

    static byte[] encode(ReadRequest request) {
        return checked(2 * Long.BYTES, out -> out.putLong(request.id).putLong(request.offset));
    }

    static ReadRequest decodeRequest(byte[] bytes) throws IOException {
        ByteBuffer in = opened(ByteBuffer.wrap(bytes), 2 * Long.BYTES);
        return new ReadRequest(in.getLong(), in.getLong());
    }

    /** The answer to a hold: the number of decided entries. */
    static byte[] encodeIndex(long index) {
        return checked(Long.BYTES, out -> out.putLong(index));
    }

    static long decodeIndex(byte[] bytes) throws IOException {
        return opened(ByteBuffer.wrap(bytes), Long.BYTES).getLong();
    }

    static byte[] encode(ReadAnswer answer) {
        return switch (answer) {
            case ReadAnswer.Part(ByteBuffer part) -> encode(PART, part.duplicate());
            case ReadAnswer.NotYet() -> encode(NOT_YET, ByteBuffer.allocate(0));
            case ReadAnswer.End(SnapshotContents contents) -> encode(END, ByteBuffer.wrap(Json.write(contents)));
        };
    }

    private static byte[] encode(byte kind, ByteBuffer body) {
        return checked(1 + body.remaining(), out -> out.put(kind).put(body));
    }

    static ReadAnswer decodeAnswer(ByteBuffer bytes) throws IOException {
        ByteBuffer in = opened(bytes.slice(), 1);
        byte kind = in.get();
        return switch (kind) {
            case PART -> new ReadAnswer.Part(in);
            case NOT_YET -> new ReadAnswer.NotYet();
            case END -> {
                var json = new byte[in.remaining()];
                in.get(json);
                yield new ReadAnswer.End(Json.read(json, SnapshotContents.class));
            }
            default -> throw new IOException("Unknown kind of answer: " + kind);
        };
    }

    private static byte[] checked(int bodyBytes, Consumer<ByteBuffer> body) {
        var bytes = new byte[1 + bodyBytes + CHECK_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes).put(VERSION);
        body.accept(out);
        out.putInt(crc32c(out, out.position()));
        return bytes;
    }

    private static ByteBuffer opened(ByteBuffer bytes, int bodyBytesMin) throws IOException {
        int length = bytes.limit() - CHECK_BYTES;
        if (length < 1 + bodyBytesMin) {
            throw new IOException("Only " + bytes.limit() + " bytes");
        }
        if (bytes.getInt(length) != crc32c(bytes, length)) {
            throw new IOException("The checksum does not fit");
        }
        if (bytes.get(0) != VERSION) {
            throw new IOException("A snapshot is of " + (bytes.get(0) > VERSION ? "a newer" : "an earlier")
                    + " release: version=" + bytes.get(0));
        }
        return bytes.slice(1, length - 1);
    }

    private static int crc32c(ByteBuffer bytes, int length) {
        var check = new CRC32C();
        check.update(bytes.slice(0, length));
        return (int) check.getValue();
    }
}
