package io.omnisql.node.cluster.transport;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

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

    /** One frame. Its part shares the bytes of the payload. */
    record Frame(int code, Buffer part) {
        Buffer appendHeader(Buffer out) {
            return out.appendInt(part.length()).appendByte((byte) code);
        }

        Buffer encode() {
            return appendHeader(Buffer.buffer(HEADER_BYTES + part.length())).appendBuffer(part);
        }
    }

    /** Splits one payload into frames, in order. */
    static Deque<Frame> split(FrameKind kind, Buffer payload, int partBytesMax) {
        Deque<Frame> frames = new ArrayDeque<>(1);
        int start = 0;
        do {
            int end = (int) Math.min(payload.length(), (long) start + partBytesMax);
            frames.add(new Frame(kind.code() | (end < payload.length() ? MORE : 0), payload.slice(start, end)));
            start = end;
        } while (start < payload.length());
        return frames;
    }

    /** The bytes of each frame of one payload, in order. */
    static Deque<Buffer> encode(FrameKind kind, Buffer payload, int partBytesMax) {
        return split(kind, payload, partBytesMax).stream()
                .map(Frame::encode)
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /** Receives complete payloads. */
    interface Receiver {
        /** Takes one payload; the receiver may keep the buffer. An exception ends the connection. */
        void received(FrameKind kind, Buffer payload) throws IOException;
    }

    /** Parses received bytes and passes on complete payloads. Throws {@link UncheckedIOException} when the bytes are malformed. */
    static final class Parser implements Handler<Buffer> {
        private final Receiver receiver;
        private int frameBytesMax;
        private int payloadBytesMax;
        private boolean inHeader = true;
        private Buffer incomplete = Buffer.buffer(HEADER_BYTES);
        private int missingBytes = HEADER_BYTES;
        private FrameKind kind = FrameKind.HELLO;
        private boolean hasMore;
        private Buffer parts = Buffer.buffer();
        private FrameKind partsKind = FrameKind.HELLO;

        Parser(int frameBytesMax, int payloadBytesMax, Receiver receiver) {
            this.frameBytesMax = frameBytesMax;
            this.payloadBytesMax = payloadBytesMax;
            this.receiver = receiver;
        }

        /** Raises the maximum lengths of a frame and of a payload. */
        void widen(int frameBytes, int payloadBytes) {
            frameBytesMax = frameBytes;
            payloadBytesMax = payloadBytes;
        }

        /** Copies each byte once, into a buffer of the frame's length. */
        @Override
        public void handle(Buffer bytes) {
            try {
                for (int position = 0; position < bytes.length(); ) {
                    int count = Math.min(missingBytes, bytes.length() - position);
                    incomplete.appendBuffer(bytes, position, count);
                    position += count;
                    missingBytes -= count;
                    if (missingBytes == 0) {
                        onComplete(incomplete);
                    }
                }
            } catch (IOException wrong) {
                throw new UncheckedIOException(wrong.getMessage(), wrong);
            }
        }

        private void onComplete(Buffer bytes) throws IOException {
            boolean isHeader = inHeader;
            expect(HEADER_BYTES, true);
            if (isHeader) {
                onHeader(bytes);
            } else {
                onPayload(bytes);
            }
        }

        private void expect(int bytes, boolean isHeader) {
            incomplete = Buffer.buffer(bytes);
            missingBytes = bytes;
            inHeader = isHeader;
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
                expect((int) length, false);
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
