package io.omnisql.node.replication.snapshot;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** The checksum of all bytes of a snapshot, from the sender's PostgreSQL to the receiver. For one thread. */
final class StreamChecksum {
    private final Consumer<ByteBuffer> update;
    private final Supplier<String> finish;

    /** SHA-256 can cost more processor time than the rest of a transfer, but release 0.0.3 knows no other algorithm. */
    enum Algorithm {
        SHA_256,
        CRC_32C
    }

    private StreamChecksum(Consumer<ByteBuffer> update, Supplier<String> finish) {
        this.update = update;
        this.finish = finish;
    }

    static StreamChecksum of(Algorithm algorithm) {
        return switch (algorithm) {
            case SHA_256 -> {
                MessageDigest digest = sha256();
                yield new StreamChecksum(digest::update, () -> HexFormat.of().formatHex(digest.digest()));
            }
            case CRC_32C -> {
                var crc = new CRC32C();
                yield new StreamChecksum(crc::update, () -> HexFormat.of().toHexDigits((int) crc.getValue()));
            }
        };
    }

    /** Leaves the buffer's position unchanged. */
    void update(ByteBuffer bytes) {
        update.accept(bytes.duplicate());
    }

    /** The checksum in hexadecimal digits. Call it once. */
    String finish() {
        return finish.get();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256", e);
        }
    }
}
