package io.omnisql.node.replication.snapshot;

import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Encodes requests and responses about snapshots. Each ends with a CRC32C. */
final class SnapshotCodec {
    private static final byte VERSION = 2;
    private static final int CHECK_BYTES = Integer.BYTES;
    private static final byte PART = 0;
    private static final byte NOT_YET = 1;
    private static final byte END = 2;

    private SnapshotCodec() {}

    /** Requests the part of a snapshot that starts at {@code offset}, in bytes. */
    record ReadRequest(long id, long offset) {}

    /** The response of a peer to a {@link ReadRequest}. */
    sealed interface ReadAnswer {
        /** The next bytes. */
        record Part(ByteBuffer bytes) implements ReadAnswer {}

        /** The next bytes do not exist yet, because the snapshot is still being taken; the client must ask again. */
        record NotYet() implements ReadAnswer {}

        /** The snapshot has ended. */
        record End(SnapshotContents contents) implements ReadAnswer {}
    }

    static byte[] encodeNumber(long number) {
        return checked(Long.BYTES, out -> out.putLong(number));
    }

    static long decodeNumber(byte[] bytes) throws IOException {
        return opened(bytes, Long.BYTES).getLong();
    }

    static byte[] encode(ReadRequest request) {
        return checked(2 * Long.BYTES, out -> out.putLong(request.id).putLong(request.offset));
    }

    static ReadRequest decodeRequest(byte[] bytes) throws IOException {
        ByteBuffer in = opened(bytes, 2 * Long.BYTES);
        return new ReadRequest(in.getLong(), in.getLong());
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

    static ReadAnswer decodeAnswer(byte[] bytes) throws IOException {
        ByteBuffer in = opened(bytes, 1);
        byte kind = in.get();
        return switch (kind) {
            case PART -> new ReadAnswer.Part(in);
            case NOT_YET -> new ReadAnswer.NotYet();
            case END ->
                new ReadAnswer.End(
                        Json.read(Arrays.copyOfRange(bytes, in.position(), in.limit()), SnapshotContents.class));
            default -> throw new IOException("Unknown kind of answer: " + kind);
        };
    }

    private static byte[] checked(int bodyBytes, Consumer<ByteBuffer> body) {
        var bytes = new byte[1 + bodyBytes + CHECK_BYTES];
        ByteBuffer out = ByteBuffer.wrap(bytes).put(VERSION);
        body.accept(out);
        out.putInt(crc32c(bytes, out.position()));
        return bytes;
    }

    private static ByteBuffer opened(byte[] bytes, int bodyBytesMin) throws IOException {
        int length = bytes.length - CHECK_BYTES;
        if (length < 1 + bodyBytesMin) {
            throw new IOException("Only " + bytes.length + " bytes");
        }
        if (ByteBuffer.wrap(bytes).getInt(length) != crc32c(bytes, length)) {
            throw new IOException("The checksum does not fit");
        }
        if (bytes[0] != VERSION) {
            throw new IOException("A snapshot is of " + (bytes[0] > VERSION ? "a newer" : "an earlier")
                    + " release: version=" + bytes[0]);
        }
        return ByteBuffer.wrap(bytes, 1, length - 1);
    }

    private static int crc32c(byte[] bytes, int length) {
        var check = new CRC32C();
        check.update(bytes, 0, length);
        return (int) check.getValue();
    }
}
