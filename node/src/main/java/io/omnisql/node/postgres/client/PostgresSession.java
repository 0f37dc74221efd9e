package io.omnisql.node.postgres.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session with PostgreSQL for one thread at a time. Messages are collected in {@link #out}. {@link #next} sends them while it waits for
 * answers, so a long pipeline never blocks because of unread answers. Any thread may call {@link #close}; a waiting {@link #next} then
 * fails.
 */
public final class PostgresSession implements AutoCloseable {
    private static final byte[] UNNAMED = {};
    private static final int[] INFERRED = {};
    private static final String SUPERUSER = "is_superuser";
    private static final String ON = "on";

    private final SocketAddress address;
    private final SocketChannel channel;
    private final Selector selector;
    private final SelectionKey key;
    private final FrontendBuffer out = new FrontendBuffer();
    private final BackendBuffer in = new BackendBuffer();
    private long deadlineNanos;
    private boolean hasDeadline;
    private int pid;
    private int secret;
    private boolean isSuperuser;

    private PostgresSession(SocketAddress address, SocketChannel channel, Selector selector) throws IOException {
        this.address = address;
        this.channel = channel;
        this.selector = selector;
        channel.configureBlocking(false);
        this.key = channel.register(selector, SelectionKey.OP_READ);
    }

    /**
     * Opens a session over the trusted socket.
     *
     * @param options settings for the session; they override the defaults of the role and the database
     * @throws PostgresError when PostgreSQL refuses the session (57P03 during its startup)
     */
    public static PostgresSession open(
            SocketAddress address, String user, String database, Map<String, String> options, Duration timeout)
            throws IOException {
        PostgresSession session = connect(address);
        try {
            session.deadline(timeout);
            var parameters = new LinkedHashMap<String, String>(options);
            parameters.put("user", user);
            parameters.put("database", database);
            // The node's texts depend on these two, so a default of the role must not change them.
            parameters.put("client_encoding", "UTF8");
            parameters.put("standard_conforming_strings", "on");
            session.out.startup(parameters);
            session.awaitStart();
            session.deadline(null);
            return session;
        } catch (IOException | RuntimeException e) {
            session.abort();
            throw e;
        }
    }

    /** Process id of the PostgreSQL backend for this session. */
    public int pid() {
        return pid;
    }

    /** Whether PostgreSQL reported superuser rights when the session started. */
    public boolean isSuperuser() {
        return isSuperuser;
    }

    /** The buffer for messages to PostgreSQL. */
    public FrontendBuffer out() {
        return out;
    }

    /** The buffer with the current message from PostgreSQL, after {@link #next}. */
    public BackendBuffer in() {
        return in;
    }

    /**
     * Sets a deadline, counted from now. After it, {@link #next} fails with an {@link IOException} instead of waiting. Null removes the
     * deadline.
     */
    public void deadline(@Nullable Duration timeout) {
        hasDeadline = timeout != null;
        deadlineNanos = timeout == null ? 0 : System.nanoTime() + timeout.toNanos();
    }

    /** Sends the collected messages, waits for one complete message and returns its type. */
    public char next() throws IOException {
        while (!in.advance()) {
            boolean asks = out.size() > 0;
            boolean isWriting = write();
            boolean hasJustAsked = asks && !isWriting; // The answer cannot have arrived yet.
            if (!hasJustAsked && read() > 0) {
                continue;
            }
            key.interestOps(isWriting ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ);
            select();
        }
        return in.type();
    }

    /** Executes one statement with text parameters and returns its rows as text. */
    public List<@Nullable String[]> rows(String sql, @Nullable String... values) throws IOException {
        out.parse(UNNAMED, sql, INFERRED).bindText(UNNAMED, values).execute().sync();
        return drain();
    }

    /** Executes statements without parameters, or a replication command, as one simple query. Returns the rows as text. */
    @CanIgnoreReturnValue
    public List<@Nullable String[]> execute(String sql) throws IOException {
        out.query(sql);
        return drain();
    }

    /** Executes a query and returns the first column of its only row. Fails if there is another number of rows or the value is NULL. */
    public String single(String sql, @Nullable String... values) throws IOException {
        List<@Nullable String[]> rows = rows(sql, values);
        if (rows.size() != 1 || rows.getFirst()[0] == null) {
            throw new IOException("Expected one value, got " + rows.size() + " rows from: " + sql);
        }
        return rows.getFirst()[0];
    }

    /**
     * Executes START_REPLICATION and transfers the connection to the result. Afterwards, this session can only be closed. It must have
     * been opened with the option {@code replication}.
     * @throws PostgresError when PostgreSQL refuses the command
     */
    public ReplicationConnection startReplication(String command) throws IOException {
        out.query(command);
        while (true) {
            switch (next()) {
                case 'W' -> {
                    key.interestOps(SelectionKey.OP_READ);
                    return new ReplicationConnection(channel, selector, in.rest());
                }
                case 'E' -> throw in.error();
                default -> {
                    // Notices are not needed here.
                }
            }
        }
    }

    /**
     * Cancels the statement that this session is executing. Any thread may call this. Returns after PostgreSQL has signalled the session;
     * an idle session ignores the signal.
     */
    public void cancel() throws IOException {
        try (PostgresSession other = connect(address)) {
            other.out.cancelRequest(pid, secret);
            other.deadline(Duration.ofSeconds(5));
            char unexpected = other.next();
            throw new IOException("PostgreSQL answered a request to cancel with '" + unexpected + "'");
        } catch (EOFException done) {
            // PostgreSQL closes the connection without an answer after it has sent the signal.
        }
    }

    /** Whether the connection is open, as far as this side knows. PostgreSQL may have ended it since the last message. */
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        if (channel.isOpen()) {
            try {
                new FrontendBuffer().terminate().writeTo(channel);
            } catch (IOException e) {
                // The connection is broken, so a Terminate message is not possible.
                abort();
                return;
            }
        }
        abort();
    }

    private static PostgresSession connect(SocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open(address);
        try {
            return new PostgresSession(address, channel, Selector.open());
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void awaitStart() throws IOException {
        while (true) {
            switch (next()) {
                case 'Z' -> {
                    return;
                }
                case 'E' -> throw in.error();
                case 'K' -> {
                    pid = in.intAt(0);
                    secret = in.intAt(4);
                }
                case 'R' -> {
                    if (in.intAt(0) != 0) {
                        throw new IOException("PostgreSQL requires authentication method " + in.intAt(0)
                                + " on its private socket, expected trust");
                    }
                }
                case 'S' ->
                    isSuperuser |= SUPERUSER.equals(in.stringAt(0)) && ON.equals(in.stringAt(SUPERUSER.length() + 1));
                default -> {
                    // NoticeResponse is not needed.
                }
            }
        }
    }

    private List<@Nullable String[]> drain() throws IOException {
        var rows = new ArrayList<@Nullable String[]>();
        PostgresError error = null;
        while (true) {
            switch (next()) {
                case 'Z' -> {
                    if (error != null) {
                        throw error;
                    }
                    return rows;
                }
                case 'D' -> rows.add(in.textRow());
                case 'E' -> error = in.error();
                case 'G' -> out.copyFail("COPY is not used here");
                default -> {
                    // Completions and notices are not needed.
                }
            }
        }
    }

    /** Sends collected messages without blocking. Returns whether some bytes are left. */
    private boolean write() throws IOException {
        if (out.size() == 0) {
            return false;
        }
        try {
            out.writeTo(channel);
        } catch (IOException e) {
            abort(); // PostgreSQL has ended the session.
            throw e;
        }
        return out.size() > 0;
    }

    private int read() throws IOException {
        ByteBuffer space = in.toFill();
        int count;
        try {
            count = channel.read(space);
        } catch (IOException e) {
            abort();
            throw e;
        } finally {
            in.filled();
        }
        if (count < 0) {
            abort();
            throw new EOFException("PostgreSQL closed the session");
        }
        return count;
    }

    private void select() throws IOException {
        long millis = hasDeadline ? Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000) : 0;
        try {
            selector.select(millis);
            selector.selectedKeys().clear();
        } catch (ClosedSelectorException closed) {
            throw new IOException("The session was closed", closed);
        }
        if (!channel.isOpen() || Thread.interrupted()) {
            abort();
            throw new IOException("The session was closed");
        }
        if (hasDeadline && System.nanoTime() - deadlineNanos >= 0) {
            throw new IOException("PostgreSQL did not answer in time");
        }
    }

    private void abort() {
        try (selector;
                channel) {
            selector.wakeup();
        } catch (IOException e) {
            // Nothing more can be done: the selector and the channel are closed as far as possible.
            Thread.onSpinWait();
        }
    }
}
