package io.omnisql.backup.archive;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The content of a WAL object: a skippable frame of zstd with the marks, and a normal frame with the WAL. So {@code zstd -d} returns
 * only the WAL. The skippable frame holds compressed text: a line with index and position, in decimal, for each mark.
 */
record WalContent(List<IndexMark> marks, ByteBuffer wal) {
    private static final int SKIPPABLE_FRAME = 0x184D2A50;
    private static final int FRAME_HEADER_BYTES = 8;
    private static final int MARK_TEXT_BYTES_MAX = 32 << 20;

    /** Without it, the buffer for a segment that cannot be compressed would double once more. */
    private static final int OVERHEAD_BYTES = 8 << 10;

    byte[] encode(Encoding encoding) throws IOException {
        var lines = new StringBuilder();
        marks.forEach(mark ->
                lines.append(mark.index()).append(' ').append(mark.end()).append('\n'));
        var frame = new ByteArrayOutputStream();
        try (OutputStream out = Encoding.compressing(frame, 0)) {
            out.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
        }
        ByteBuffer header = ByteBuffer.allocate(FRAME_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        var object = new ByteArrayOutputStream(frame.size() + wal.remaining() / 4 + OVERHEAD_BYTES);
        OutputStream encrypted = encoding.encrypting(object);
        encrypted.write(header.putInt(SKIPPABLE_FRAME).putInt(frame.size()).array());
        frame.writeTo(encrypted);
        try (WritableByteChannel out = Channels.newChannel(Encoding.compressing(encrypted, 0))) {
            out.write(wal.duplicate());
        }
        return object.toByteArray();
    }

    static WalContent decode(WalObject object, byte[] stored, Encoding encoding) throws IOException {
        try (InputStream in = encoding.decrypting(object.key(), new ByteArrayInputStream(stored))) {
            ByteBuffer header =
                    ByteBuffer.wrap(in.readNBytes(FRAME_HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            if (header.remaining() < FRAME_HEADER_BYTES || header.getInt() != SKIPPABLE_FRAME) {
                throw new IOException("it has no header");
            }
            byte[] text = decompressed(new ByteArrayInputStream(in.readNBytes(header.getInt())), MARK_TEXT_BYTES_MAX);
            byte[] wal = decompressed(in, object.length() + 1);
            if (wal.length != object.length()) {
                throw new IOException("it has " + wal.length + " bytes of WAL instead of " + object.length());
            }
            return new WalContent(
                    new String(text, StandardCharsets.US_ASCII)
                            .lines()
                            .map(WalContent::mark)
                            .toList(),
                    ByteBuffer.wrap(wal));
        } catch (DamagedObject | InterruptedIOException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new DamagedObject(object.key(), "is damaged: " + e.getMessage());
        }
    }

    private static byte[] decompressed(InputStream compressed, int bytesMax) throws IOException {
        try (InputStream in = Encoding.decompressing(compressed)) {
            return in.readNBytes(bytesMax);
        }
    }

    private static IndexMark mark(String line) {
        int space = line.indexOf(' ');
        return new IndexMark(Long.parseLong(line, 0, space, 10), Long.parseLong(line, space + 1, line.length(), 10));
    }
}
