package io.omnisql.node.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import javax.net.SocketFactory;

/** Lets the JDBC driver connect to a PostgreSQL that has no TCP port. The driver creates it by reflection. */
public final class UnixSocketFactory extends SocketFactory {
    private static final int PID_FILE_PORT_LINE = 3;
    private static final int PID_FILE_SOCKET_FOLDER_LINE = 4;

    private final UnixDomainSocketAddress address;

    public UnixSocketFactory(String path) {
        this.address = UnixDomainSocketAddress.of(path);
    }

    /** Opens a session of the server that runs in the data folder. */
    static Connection connect(Path dataFolder, String role, String database) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", role);
        properties.setProperty("socketFactory", UnixSocketFactory.class.getName());
        properties.setProperty("socketFactoryArg", socketOf(dataFolder).toString());
        properties.setProperty("sslmode", "disable");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("socketTimeout", "60");

        return DriverManager.getConnection(
                "jdbc:postgresql://localhost/" + URLEncoder.encode(database, StandardCharsets.UTF_8), properties);
    }

    private static Path socketOf(Path dataFolder) throws SQLException {
        try {
            List<String> lines = Files.readAllLines(dataFolder.resolve("postmaster.pid"));
            if (lines.size() <= PID_FILE_SOCKET_FOLDER_LINE) {
                throw new SQLException("PostgreSQL has no socket yet: " + dataFolder);
            }
            return Path.of(lines.get(PID_FILE_SOCKET_FOLDER_LINE), ".s.PGSQL." + lines.get(PID_FILE_PORT_LINE));
        } catch (IOException e) {
            throw new SQLException("PostgreSQL does not run: " + dataFolder, e);
        }
    }

    @Override
    public Socket createSocket() throws IOException {
        return new UnixSocket(address);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    /** The part of {@link Socket} that the driver uses. It is connected from the start. */
    private static final class UnixSocket extends Socket {
        private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        private volatile int timeoutMillis;

        UnixSocket(SocketAddress address) throws IOException {
            channel.connect(address);
            channel.configureBlocking(false);
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void setSoTimeout(int millis) throws SocketException {
            timeoutMillis = millis;
        }

        @Override
        public int getSoTimeout() throws SocketException {
            return timeoutMillis;
        }

        @Override
        public InputStream getInputStream() {
            return new InputStream() {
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
            };
        }

        @Override
        public OutputStream getOutputStream() {
            return new OutputStream() {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    var rest = ByteBuffer.wrap(bytes, offset, length);
                    while (rest.hasRemaining()) {
                        await(SelectionKey.OP_WRITE);
                        channel.write(rest);
                    }
                }
            };
        }

        private void await(int operation) throws IOException {
            try (var selector = Selector.open()) {
                channel.register(selector, operation);
                if (selector.select(timeoutMillis) == 0) {
                    throw new SocketTimeoutException("PostgreSQL does not answer");
                }
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
            super.close();
        }
    }
}
