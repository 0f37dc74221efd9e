package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Entry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes one entry as type, length, checksum and content, and decodes it. The checksum covers the slot, so a reader can verify
 * that a single entry is the one that it asked for.
 */
public final class EntryCodec {
    /** Length of type, length and checksum, which precede the content. */
    static final int HEADER_BYTES = 1 + Integer.BYTES + Integer.BYTES;

    private static final byte COMMAND = 1;
    private static final byte STOP_SIGN = 2;

    private EntryCodec() {}

    /** The code of the entry's type. */
    public static byte type(Entry entry) {
        return switch (entry) {
            case Entry.Command _ -> COMMAND;
            case Entry.StopSign _ -> STOP_SIGN;
        };
    }

    /** The bytes of the entry. The caller must not change them. */
    public static byte[] content(Entry entry) {
        return switch (entry) {
            case Entry.Command(byte[] content) -> content;
            case Entry.StopSign(Configuration next) -> {
                ByteBuffer content = ByteBuffer.allocate(ConfigurationStateCodec.encodedBytes(next));
                ConfigurationStateCodec.encode(next, content);
                yield content.array();
            }
        };
    }

    /** The entry with this type and content. Throws {@link IllegalArgumentException} or {@link BufferUnderflowException} if there is none. */
    public static Entry of(byte type, byte[] content) {
        return switch (type) {
            case COMMAND -> new Entry.Command(content);
            case STOP_SIGN -> new Entry.StopSign(ConfigurationStateCodec.decodeConfiguration(ByteBuffer.wrap(content)));
            default -> throw new IllegalArgumentException("unknown type of entry");
        };
    }

    static long encodedBytes(Entry entry) {
        return (long) HEADER_BYTES + content(entry).length;
    }

    static void encode(long slot, Entry entry, ByteBuffer out) {
        byte type = type(entry);
        byte[] content = content(entry);
        out.put(type);
        out.putInt(content.length);
        out.putInt(checksum(slot, type, ByteBuffer.wrap(content)));
        out.put(content);
    }

    /** Length of the content of the entry that starts at {@code offset}. Not validated: may be any number. */
    static int contentBytes(ByteBuffer in, int offset) {
        return in.getInt(offset + 1);
    }

    /** Reads the entry at the buffer's position. Throws {@link IllegalArgumentException} if it is not that of this slot. */
    static Entry decode(long slot, ByteBuffer in) {
        require(in.remaining() >= HEADER_BYTES, "an entry is cut");
        byte type = in.get();
        int length = in.getInt();
        int checksum = in.getInt();
        require(type == COMMAND || type == STOP_SIGN, "unknown type of entry");
        require(length >= 0 && length <= in.remaining(), "an entry is cut");
        ByteBuffer content = in.slice(in.position(), length);
        require(checksum(slot, type, content.duplicate()) == checksum, "the checksum of an entry is wrong");
        byte[] bytes = new byte[length];
        in.get(bytes);
        return of(type, bytes);
    }

    private static int checksum(long slot, byte type, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES + 1).putLong(slot).put(type).flip());
        crc.update(content);
        return (int) crc.getValue();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
