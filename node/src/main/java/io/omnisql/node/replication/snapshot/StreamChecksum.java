package io.omnisql.node.replication.snapshot;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** The CRC-32C of all bytes of a snapshot, from the sender's PostgreSQL to the receiver. For one thread. */
final class StreamChecksum {
    private final CRC32C crc = new CRC32C();

    /** Leaves the buffer's position unchanged. */
    void update(ByteBuffer bytes) {
        crc.update(bytes.duplicate());
    }

    /** The checksum in hexadecimal digits. */
    String finish() {
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
