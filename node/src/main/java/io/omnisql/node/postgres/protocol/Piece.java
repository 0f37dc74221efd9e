package io.omnisql.node.postgres.protocol;

import java.nio.ByteBuffer;

/** A part of the stream that a {@link FrameSplitter} returns, in order. The buffers are views that stay valid. */
public sealed interface Piece {

    /**
     * One whole message.
     *
     * @param bytes the message with its type and length, as it can be forwarded
     */
    record Frame(byte type, ByteBuffer bytes) implements Piece {
        private static final int HEADER_BYTES = 5;

        /** The message without its type and length, as a decoder needs it. */
        public ByteBuffer body() {
            return bytes.slice(HEADER_BYTES, bytes.remaining() - HEADER_BYTES);
        }
    }

    /** Bytes of pass-through messages (rows): one or several messages, whole or in part. */
    record Passing(ByteBuffer bytes) implements Piece {}
}
