package io.omnisql.router.wire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.ProtocolViolation;
import io.omnisql.postgres.protocol.StartupPacket;
import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Checksum;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One connection as messages. One thread may read while another writes. */
public final class Channel implements Closeable {
    private static final Logger LOG = Logger.getLogger(Channel.class);
    private static final int INPUT_BYTES = 16 << 10;

    /** Output is sent when it has this size. Until then it can be {@linkplain #takeBack taken back}. */
    private static final int HELD_BYTES_MAX = 64 << 10;

    private static final int KEEPALIVE_IDLE_SECONDS = 15;
    private static final int KEEPALIVE_INTERVAL_SECONDS = 5;
    private static final int KEEPALIVE_PROBES = 3;

    private final Closeable connection;
    private final @Nullable Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES).flip();
    private byte[] output = new byte[1 << 10];
    private int held;
    private long sent;
    private long received;
    private char type;
    private int missing;
    private @Nullable List<Buffer> completions;
    private boolean isInFunctionCall;

    private Channel(Closeable connection, @Nullable Socket socket, InputStream in, OutputStream out) {
        this.connection = connection;
        this.socket = socket;
        this.in = in;
        this.out = out;
    }

    /** A TCP connection. It notices within half a minute if the other machine is gone. */
    public static Channel overTcp(SocketChannel tcp) throws IOException {
        tcp.setOption(StandardSocketOptions.TCP_NODELAY, true)
                .setOption(StandardSocketOptions.SO_KEEPALIVE, true)
                .setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS)
                .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_INTERVAL_SECONDS)
                .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
        Socket socket = tcp.socket();
        return new Channel(tcp, socket, socket.getInputStream(), socket.getOutputStream());
    }

    /** A connection over a Unix socket. It has no timeout. */
    public static Channel overUnix(SocketChannel unix) throws IOException {
        return new Channel(unix, null, Channels.newInputStream(unix), Channels.newOutputStream(unix));
    }

    /** Makes a TLS socket of a plain one. */
    public interface Handshake {
        /** Blocks until the handshake is complete. */
        Socket over(Socket plain) throws IOException;
    }

    /** The channel that replaces this one after a request for TLS. */
    public Channel encrypted(Handshake handshake) throws IOException {
        // Unencrypted bytes must not be taken for bytes of the encrypted connection.
        if (input.hasRemaining() || socket == null || isEncrypted()) {
            throw new IOException("unexpected bytes around the request for encryption");
        }
        Socket tls = handshake.over(socket);
        return new Channel(connection, tls, tls.getInputStream(), tls.getOutputStream());
    }

    private boolean isEncrypted() {
        return socket instanceof SSLSocket;
    }

    /** Limits each wait for input; zero for no limit. */
    public void setTimeout(Duration timeout) throws IOException {
        if (socket != null) {
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
        }
    }

    /** Whether the connection stays open and silent for this time. Over a Unix socket it does not wait. */
    public boolean isSilentFor(Duration time) {
        if (socket == null || input.hasRemaining()) {
            return !input.hasRemaining();
        }
        try {
            int before = socket.getSoTimeout();
            setTimeout(time);
            try {
                fill(1);
                return false;
            } catch (SocketTimeoutException silent) {
                return true;
            } finally {
                socket.setSoTimeout(before);
            }
        } catch (IOException closed) {
            return false;
        }
    }

    /** Reads one byte outside of any message. */
    public char readByte() throws IOException {
        fill(1);
        return (char) (input.get() & 0xFF);
    }

    /** Waits for input, and reads all that has arrived, outside of any message. */
    public Buffer readAvailable() throws IOException {
        fill(1);
        byte[] bytes = new byte[input.remaining()];
        input.get(bytes);
        return Buffer.buffer(bytes);
    }

    /** Returns the last bytes of {@link #readAvailable} to the input. No other read may come between the two. */
    public void unread(int count) {
        input.position(input.position() - count);
    }

    /** Reads a client's first packet, which has no type. */
    public StartupPacket readPacket(int bytesMax) throws IOException {
        fill(Integer.BYTES);
        int length = input.getInt();
        if (length < 2 * Integer.BYTES || length > bytesMax) {
            throw new ProtocolViolation("invalid length of startup packet");
        }
        missing = length - Integer.BYTES;
        return StartupPacket.decode(Messages.body(message()));
    }

    /** Skips the rest of the current message, and returns the type of the next. */
    public char next() throws IOException {
        while (missing > 0) {
            int piece = piece();
            input.position(input.position() + piece);
        }
        fill(Frames.HEADER_BYTES);
        received++;
        type = (char) (input.get() & 0xFF);
        missing = input.getInt() - Integer.BYTES;
        if (missing < 0 || missing > 1 << 30) {
            throw new IOException("invalid message length");
        }
        return type;
    }

    /** The number of messages so far. */
    public long received() {
        return received;
    }

    /** The size of the current message's body, before it is read. */
    public int size() {
        return missing;
    }

    /** Reads the current message, with its header. */
    public Buffer message() throws IOException {
        Buffer message = Buffer.buffer(Frames.HEADER_BYTES + missing)
                .appendByte((byte) type)
                .appendInt(Integer.BYTES + missing);
        while (missing > 0) {
            int piece = piece();
            message.appendBytes(input.array(), input.position(), piece);
            input.position(input.position() + piece);
        }
        return message;
    }

    /** While it is set, the answer to a query of one value is {@linkplain #passTo passed} to this channel as a FunctionCallResponse. */
    public void setInFunctionCall(boolean inFunctionCall) {
        isInFunctionCall = inFunctionCall;
    }

    /** Passes the current message on, in bounded memory. If only a part of it could be sent, the receiver is closed. */
    public void passTo(Channel receiver) throws IOException {
        if (type == 'C' && receiver.completions != null) {
            receiver.completions.add(message());
            return;
        }
        if (receiver.isInFunctionCall && type == 'C') {
            return;
        }
        if (receiver.isInFunctionCall && type == 'D') { // It lacks only the number of columns.
            fill(Short.BYTES);
            input.position(input.position() + Short.BYTES);
            missing -= Short.BYTES;
            type = 'V';
        }
        long start = receiver.position();
        try {
            byte[] header = header();
            receiver.write(header, 0, header.length);
            while (missing > 0) {
                int piece = piece();
                receiver.write(input.array(), input.position(), piece);
                input.position(input.position() + piece);
            }
        } catch (IOException e) {
            if (!receiver.takeBack(start)) {
                receiver.close();
            }
            throw e;
        }
    }

    /** Passes the current message on to several receivers, in bounded memory. After a failure the caller must close them all. */
    public void passToAll(List<Channel> receivers) throws IOException {
        passToAll(receivers, null);
    }

    /** Like {@link #passToAll(List)}, and it adds the body to a checksum. */
    public void passToAll(List<Channel> receivers, @Nullable Checksum checksum) throws IOException {
        byte[] header = header();
        for (Channel receiver : receivers) {
            receiver.write(header, 0, header.length);
        }
        while (missing > 0) {
            int piece = piece();
            if (checksum != null) {
                checksum.update(input.array(), input.position(), piece);
            }
            for (Channel receiver : receivers) {
                receiver.write(input.array(), input.position(), piece);
            }
            input.position(input.position() + piece);
        }
    }

    /** The body of the current message. Each byte that is read passes on, so the caller must read all, or close the receiver. */
    InputStream passWhileReading(Channel receiver) throws IOException {
        byte[] header = header();
        receiver.write(header, 0, header.length);
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int from, int countMax) throws IOException {
                if (missing == 0) {
                    return -1;
                }
                fill(1);
                int count = Math.min(countMax, Math.min(missing, input.remaining()));
                missing -= count;
                input.get(bytes, from, count);
                receiver.write(bytes, from, count);
                return count;
            }
        };
    }

    private byte[] header() {
        return ByteBuffer.allocate(Frames.HEADER_BYTES)
                .put((byte) type)
                .putInt(Integer.BYTES + missing)
                .array();
    }

    /** Adds messages to the output. */
    public void write(Buffer messages) throws IOException {
        for (int from = 0; from < messages.length(); from += INPUT_BYTES) {
            int count = Math.min(INPUT_BYTES, messages.length() - from);
            makeRoom(count);
            messages.getBytes(from, from + count, output, held);
            held += count;
        }
    }

    private void write(byte[] bytes, int from, int count) throws IOException {
        makeRoom(count);
        System.arraycopy(bytes, from, output, held, count);
        held += count;
    }

    /** Takes an answer but its CommandComplete, which it returns. That lets several statements answer as one. */
    public Optional<Buffer> withoutCompletion(Work answer) throws IOException {
        List<Buffer> withheld = new ArrayList<>();
        completions = withheld;
        try {
            answer.run();
            return withheld.reversed().stream().findFirst();
        } finally {
            completions = null;
        }
    }

    /** The number of bytes that have been written. */
    public long position() {
        return sent + held;
    }

    /** Discards what was written after this position; false if a part of it has been sent. */
    @CanIgnoreReturnValue
    public boolean takeBack(long position) {
        if (position < sent) {
            return false;
        }
        held = (int) (position - sent);
        return true;
    }

    /** Sends the output. */
    public void flush() throws IOException {
        if (held > 0) {
            int count = held;
            sent += count;
            held = 0;
            out.write(output, 0, count);
        }
    }

    /** Closes the connection, from any thread. */
    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debugf("A connection did not close: cause=%s", e.getMessage());
        }
    }

    private void makeRoom(int count) throws IOException {
        if (held + count > HELD_BYTES_MAX) {
            flush();
        }
        if (held + count > output.length) {
            output = Arrays.copyOf(output, Math.min(HELD_BYTES_MAX, 2 * (held + count)));
        }
    }

    /** Waits for bytes of the current message, and counts them as read. */
    private int piece() throws IOException {
        fill(1);
        int piece = Math.min(missing, input.remaining());
        missing -= piece;
        return piece;
    }

    private void fill(int count) throws IOException {
        while (input.remaining() < count) {
            input.compact().flip();
            int read = in.read(input.array(), input.limit(), input.capacity() - input.limit());
            if (read < 0) {
                throw new EOFException("the connection was closed");
            }
            input.limit(input.limit() + read);
        }
    }
}
