package io.omnisql.postgres.protocol;

import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** The first packet of a client. It has no type. */
public sealed interface StartupPacket {
    /** The only version of the protocol that the node speaks: 3.0. */
    int VERSION = 3 << Short.SIZE;

    /** Opens a session; {@code user} is among the parameters. */
    record StartupMessage(int version, Map<String, String> parameters) implements StartupPacket {
        private static final int PARAMETERS_MAX = 256;

        /** The packet, with texts in UTF-8. */
        public Buffer encode() {
            Buffer packet = Buffer.buffer().appendInt(0).appendInt(version);
            parameters.forEach((name, value) -> Messages.appendTexts(packet, Messages.raw(name), Messages.raw(value)));
            return packet.appendByte((byte) 0).setInt(0, packet.length());
        }
    }

    /** Requests TLS. The answer is one byte. */
    record SslRequest() implements StartupPacket {
        private static final int CODE = 80_877_103;

        /** The packet. */
        public static Buffer encode() {
            return Buffer.buffer().appendInt(2 * Integer.BYTES).appendInt(CODE);
        }
    }

    /** Requests GSSAPI encryption. The answer is one byte. */
    record GssRequest() implements StartupPacket {
        private static final int CODE = 80_877_104;
    }

    /** Cancels the current statement of the session that has announced this key. It needs a connection of its own. */
    record CancelKey(int processId, int secret) implements StartupPacket {
        private static final int CODE = 80_877_102;
        private static final int BYTES = 2 * Integer.BYTES;

        /** Reads a key at this offset. */
        public static CancelKey at(Buffer bytes, int offset) {
            return new CancelKey(bytes.getInt(offset), bytes.getInt(offset + Integer.BYTES));
        }

        /** Appends the key, and returns the buffer. */
        public Buffer appendTo(Buffer bytes) {
            return bytes.appendInt(processId).appendInt(secret);
        }

        /** The BackendKeyData message. */
        public Buffer announcement() {
            return Messages.end(appendTo(Messages.begin('K')));
        }

        /** The CancelRequest packet. */
        public Buffer request() {
            return appendTo(Buffer.buffer().appendInt(2 * Integer.BYTES + BYTES).appendInt(CODE));
        }
    }

    /** Reads a packet of {@link Frames#nextPacket}. Throws {@link SqlFailure} if it is malformed or not UTF-8. */
    static StartupPacket decode(Buffer packet) {
        int code = packet.getInt(0);
        Buffer content = packet.slice(Integer.BYTES, packet.length());
        boolean isRequest = code >>> Short.SIZE == CancelKey.CODE >>> Short.SIZE;
        if (isRequest && content.length() != (code == CancelKey.CODE ? CancelKey.BYTES : 0)) {
            throw new ProtocolViolation("invalid length of startup packet");
        }
        return switch (code) {
            case CancelKey.CODE -> CancelKey.at(content, 0);
            case SslRequest.CODE -> new SslRequest();
            case GssRequest.CODE -> new GssRequest();
            default -> new StartupMessage(code, parameters(content));
        };
    }

    /** Names and values alternate. Each text has a terminator, and an empty name ends the list. */
    private static Map<String, String> parameters(Buffer content) {
        String[] texts = decodeUtf8(content).split("\0", -1);
        Map<String, String> parameters = new LinkedHashMap<>();
        int at = 0;
        for (; at + 1 < texts.length && !texts[at].isEmpty(); at += 2) {
            parameters.put(texts[at], texts[at + 1]);
        }
        if (at != texts.length - 2 || !texts[at + 1].isEmpty()) {
            throw new ProtocolViolation("invalid startup packet layout: expected terminator as last byte");
        }
        if (parameters.size() > StartupMessage.PARAMETERS_MAX) {
            throw new ProtocolViolation("more than " + StartupMessage.PARAMETERS_MAX + " startup parameters");
        }
        return parameters;
    }

    /** Refuses malformed text, because a repair would change the client's values. */
    private static String decodeUtf8(Buffer text) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(text.getBytes()))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new SqlFailure(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "invalid byte sequence for encoding \"UTF8\"");
        }
    }
}
