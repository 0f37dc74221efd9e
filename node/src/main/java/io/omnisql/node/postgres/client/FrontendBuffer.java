package io.omnisql.node.postgres.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Collects frontend messages that are sent together. The buffer grows as needed and shrinks after it was emptied. The caller must limit
 * the size of its contents.
 */
public final class FrontendBuffer {
    private static final int CAPACITY_BYTES = 64 << 10;
    private static final int KEPT_BYTES_MAX = 1 << 20;
    private static final int SPARE_BYTES = 4 << 10;
    private static final int WRITTEN_BYTES_MAX = 1 << 20;
    private static final int PROTOCOL_3_0 = 3 << 16;
    private static final int CANCEL_REQUEST = 80_877_102;
    private static final byte[] NO_NAME = {};

    private ByteBuffer bytes = ByteBuffer.allocate(CAPACITY_BYTES);
    private int sent;

    /** Number of bytes that are waiting to be sent. */
    public int size() {
        return bytes.position() - sent;
    }

    /** Opens a session. */
    public FrontendBuffer startup(Map<String, String> parameters) {
        int start = bytes.position();
        reserve(8).putInt(0).putInt(PROTOCOL_3_0);
        parameters.forEach((name, value) -> {
            string(utf8(name));
            string(utf8(value));
        });
        reserve(1).put((byte) 0);
        return endFrame(start);
    }

    FrontendBuffer cancelRequest(int pid, int secret) {
        reserve(16).putInt(16).putInt(CANCEL_REQUEST).putInt(pid).putInt(secret);
        return this;
    }

    /** A simple query. */
    public FrontendBuffer query(String sql) {
        int length = begin('Q');
        string(utf8(sql));
        return endFrame(length);
    }

    /**
     * Prepares a statement. {@code types} may have fewer entries than there are parameters. PostgreSQL infers a type that is 0 or missing.
     */
    public FrontendBuffer parse(byte[] name, String sql, int[] types) {
        int length = begin('P');
        string(name);
        string(utf8(sql));
        reserve(2 + 4 * types.length).putShort((short) types.length);
        for (int type : types) {
            bytes.putInt(type);
        }
        return endFrame(length);
    }

    /**
     * Starts a Bind of the unnamed portal to a prepared statement. Call {@link #bindValue} once for each of {@code formats}, then
     * {@link #bindEnd}.
     *
     * @return the first argument for {@link #bindEnd}
     */
    public int bindStart(byte[] statement, int[] formats) {
        int length = begin('B');
        string(NO_NAME);
        string(statement);
        reserve(4 + 2 * formats.length).putShort((short) formats.length);
        for (int format : formats) {
            bytes.putShort((short) format);
        }
        bytes.putShort((short) formats.length);
        return length;
    }

    /** One parameter's value, null for NULL. */
    public void bindValue(byte @org.jspecify.annotations.Nullable [] value) {
        if (value == null) {
            reserve(4).putInt(-1);
        } else {
            reserve(4 + value.length).putInt(value.length).put(value);
        }
    }

    /** One parameter's value of {@code length} bytes, which {@code content} writes. */
    public void bindValue(int length, Consumer<ByteBuffer> content) {
        content.accept(reserve(Math.addExact(4, length)).putInt(length));
    }

    /** Ends a Bind with the formats of the result's columns. */
    public void bindEnd(int bind, List<Integer> resultFormats) {
        reserve(2 + 2 * resultFormats.size()).putShort((short) resultFormats.size());
        for (int format : resultFormats) {
            bytes.putShort((short) format);
        }
        endFrame(bind);
    }

    /** A complete Bind with text values. */
    public FrontendBuffer bindText(byte[] statement, @org.jspecify.annotations.Nullable String... values) {
        int bind = bindStart(statement, new int[values.length]);
        for (String value : values) {
            bindValue(value == null ? null : utf8(value));
        }
        bindEnd(bind, List.of());
        return this;
    }

    /** Requests a description of the unnamed portal's columns. */
    public FrontendBuffer describePortal() {
        int length = begin('D');
        reserve(2).put((byte) 'P').put((byte) 0);
        return endFrame(length);
    }

    /** Executes the unnamed portal to its end. */
    public FrontendBuffer execute() {
        int length = begin('E');
        reserve(5).put((byte) 0).putInt(0);
        return endFrame(length);
    }

    /** Closes a prepared statement. */
    public FrontendBuffer closeStatement(byte[] name) {
        int length = begin('C');
        reserve(1).put((byte) 'S');
        string(name);
        return endFrame(length);
    }

    /** Ends a pipeline. */
    public FrontendBuffer sync() {
        return endFrame(begin('S'));
    }

    /** CopyFail: no data will come. */
    public FrontendBuffer copyFail(String reason) {
        int length = begin('f');
        string(utf8(reason));
        return endFrame(length);
    }

    FrontendBuffer terminate() {
        return endFrame(begin('X'));
    }

    /** Writes as much as the channel takes now, but not more than a megabyte: Java keeps a copy of that outside the heap. */
    void writeTo(WritableByteChannel channel) throws IOException {
        int end = Math.min(bytes.position(), sent + WRITTEN_BYTES_MAX);
        sent += channel.write(bytes.duplicate().clear().position(sent).limit(end));
        if (sent == bytes.position()) {
            clear();
        } else if (sent > bytes.capacity() / 2) {
            bytes.flip().position(sent).compact();
            sent = 0;
        }
    }

    void clear() {
        if (bytes.capacity() > KEPT_BYTES_MAX) {
            bytes = ByteBuffer.allocate(CAPACITY_BYTES);
        }
        bytes.clear();
        sent = 0;
    }

    /** Encodes a text for the protocol. */
    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private int begin(char type) {
        reserve(5).put((byte) type);
        int length = bytes.position();
        bytes.putInt(0);
        return length;
    }

    private FrontendBuffer endFrame(int length) {
        bytes.putInt(length, bytes.position() - length);
        return this;
    }

    private void string(byte[] text) {
        reserve(text.length + 1).put(text).put((byte) 0);
    }

    private ByteBuffer reserve(int more) {
        if (bytes.remaining() < more) {
            int needed = Math.addExact(bytes.position(), more);
            // A large buffer does not double, because the heap has little free space.
            int grown =
                    bytes.capacity() + (bytes.capacity() <= KEPT_BYTES_MAX ? bytes.capacity() : bytes.capacity() / 4);
            bytes = ByteBuffer.allocate(Math.max(needed + SPARE_BYTES, grown)).put(bytes.flip());
        }
        return bytes;
    }
}
