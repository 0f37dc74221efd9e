package io.omnisql.postgres.jdbc;

import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.HashMap;

/** The part of {@link Socket} that the JDBC driver uses, for a Unix socket. It is connected from the start. */
final class UnixSocket extends Socket {
    private final SocketChannel channel;
    private final Selector selector;
    private volatile int timeoutMillis;

    UnixSocket(UnixDomainSocketAddress address) throws IOException {
        channel = SocketChannel.open(address);
        try {
            channel.configureBlocking(false);
            selector = Selector.open();
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public InputStream getInputStream() {
        return new Input();
    }

    @Override
    public OutputStream getOutputStream() {
        return new Output();
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            await(SelectionKey.OP_READ);
            return channel.read(ByteBuffer.wrap(bytes, offset, length));
        }
    }

    private final class Output extends OutputStream {
        private boolean hasStarted;

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            ByteBuffer rest = hasStarted
                    ? ByteBuffer.wrap(bytes, offset, length)
                    : ByteBuffer.wrap(inUtc(Buffer.buffer().appendBytes(bytes, offset, length))
                            .getBytes());
            hasStarted = true;
            for (channel.write(rest); rest.hasRemaining(); channel.write(rest)) {
                await(SelectionKey.OP_WRITE);
            }
        }
    }

    /** The driver always names the JVM's time zone in its first packet. PostgreSQL would refuse the login if it did not know that name. */
    private static Buffer inUtc(Buffer packet) {
        if (StartupPacket.decode(packet.slice(Integer.BYTES, packet.length())) instanceof StartupMessage startup) {
            var parameters = new HashMap<>(startup.parameters());
            parameters.put("TimeZone", "UTC");
            return new StartupMessage(startup.version(), parameters).encode();
        }
        return packet;
    }

    private void await(int operation) throws IOException {
        try {
            channel.register(selector, operation);
            if (selector.select(_ -> {}, timeoutMillis) > 0) {
                return;
            }
        } catch (IllegalStateException closed) {
            throw new IOException("The socket was closed", closed);
        }
        throw Thread.currentThread().isInterrupted()
                ? new InterruptedIOException("Interrupted while waiting for PostgreSQL")
                : new SocketTimeoutException("PostgreSQL did not answer in time");
    }

    @Override
    public void close() throws IOException {
        try (channel;
                selector) {
            super.close();
        }
    }
}
