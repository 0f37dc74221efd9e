package io.omnisql.node.cluster.transport;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.parsetools.RecordParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Encodes and decodes frames: length, kind, payload. The highest bit of the kind means that the next frame of this kind continues
 * the same payload, so a large payload does not need a large write. Only pings and pongs may come between its parts.
 */
final class FrameCodec {
    /** Length of the header before a payload. */
    static final int HEADER_BYTES = Integer.BYTES + 1;

    /** Maximum length of a part that this node writes. */
    static final int PART_BYTES_MAX = 1 << 20;

    private static final int MORE = 0x80;

    private FrameCodec() {}

    /** Splits one payload into frames, in order. */
    static Deque<Buffer> encode(FrameKind kind, Buffer payload, int partBytesMax) {
        Deque<Buffer> frames = new ArrayDeque<>();
        int start = 0;
        do {
            int end = (int) Math.min(payload.length(), (long) start + partBytesMax);
            int more = end < payload.length() ? MORE : 0;
            frames.add(Buffer.buffer(HEADER_BYTES + end - start)
                    .appendInt(end - start)
                    .appendByte((byte) (kind.code() | more))
                    .appendBuffer(payload, start, end - start));
            start = end;
        } while (start < payload.length());
        return frames;
    }

    /** Receives complete payloads. */
    interface Receiver {
        /** Takes one payload; the receiver may keep the buffer. An exception ends the connection. */
        void received(FrameKind kind, Buffer payload) throws IOException;
    }

    /** Parses received bytes and passes on complete payloads. Throws {@link UncheckedIOException} when the bytes are malformed. */
    static final class Parser implements Handler<Buffer> {
        private final RecordParser records = RecordParser.newFixed(HEADER_BYTES);
        private final Receiver receiver;
        private int frameBytesMax;
        private int payloadBytesMax;
        private boolean inHeader = true;
        private FrameKind kind = FrameKind.HELLO;
        private boolean hasMore;
        private Buffer parts = Buffer.buffer();
        private FrameKind partsKind = FrameKind.HELLO;

        Parser(int frameBytesMax, int payloadBytesMax, Receiver receiver) {
            this.frameBytesMax = frameBytesMax;
            this.payloadBytesMax = payloadBytesMax;
            this.receiver = receiver;
            records.setOutput(this::onRecord);
        }

        /** Raises the maximum lengths of a frame and of a payload. */
        void widen(int frameBytes, int payloadBytes) {
            frameBytesMax = frameBytes;
            payloadBytesMax = payloadBytes;
        }

        @Override
        public void handle(Buffer bytes) {
            records.handle(bytes);
        }

        private void onRecord(Buffer record) {
            try {
                if (inHeader) {
                    onHeader(record);
                } else {
                    inHeader = true;
                    records.fixedSizeMode(HEADER_BYTES);
                    onPayload(record);
                }
            } catch (IOException wrong) {
                throw new UncheckedIOException(wrong.getMessage(), wrong);
            }
        }

        private void onHeader(Buffer header) throws IOException {
            long length = header.getUnsignedInt(0);
            int code = header.getUnsignedByte(Integer.BYTES);
            if (length > frameBytesMax) {
                throw new IOException("a frame of more than " + frameBytesMax + " bytes");
            }
            kind = FrameKind.of(code & ~MORE);
            hasMore = (code & MORE) != 0;
            if (length == 0) {
                onPayload(Buffer.buffer());
            } else {
                inHeader = false;
                records.fixedSizeMode((int) length);
            }
        }

        private void onPayload(Buffer payload) throws IOException {
            boolean isPingOrPong = kind == FrameKind.PING || kind == FrameKind.PONG;
            if (isPingOrPong && (hasMore || payload.length() > 0)) {
                throw new IOException("a ping or pong with a payload");
            }
            if (!hasMore && (isPingOrPong || parts.length() == 0)) {
                receiver.received(kind, payload);
                return;
            }
            if ((parts.length() > 0 && kind != partsKind) || payload.length() == 0) {
                throw new IOException("a frame does not continue the previous payload");
            }
            if ((long) parts.length() + payload.length() > payloadBytesMax) {
                throw new IOException("a payload of more than " + payloadBytesMax + " bytes");
            }
            partsKind = kind;
            parts.appendBuffer(payload);
            if (!hasMore) {
                Buffer whole = parts;
                parts = Buffer.buffer();
                receiver.received(kind, whole);
            }
        }
    }
}
