package io.omnisql.router.wire;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.omnisql.postgres.client.Greeting;
import io.omnisql.postgres.client.QueryResult;
import io.omnisql.postgres.client.ServerConnection;
import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.vertx.core.buffer.Buffer;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A session in a group or in the router's PostgreSQL. A refused statement throws {@link SqlFailure}; {@link IOException} means that the
 * session is lost, and closes it. Used by one thread at a time.
 */
public final class Backend implements ServerConnection, Closeable {
    private static final Logger LOG = Logger.getLogger(Backend.class);
    private static final Buffer STANDBY = BackendMessage.parameterStatus("in_hot_standby", "on");
    private static final String VERSION = "server_version";

    /** Opens connections to one server. */
    public interface Dialer {
        /** A connection that is ready for the startup packet. */
        Channel dial() throws IOException;
    }

    private final Dialer dialer;
    private final Channel channel;
    private final Answers answers;
    private Greeting greeting = new Greeting(new CancelKey(0, 0), Buffer.buffer());
    private String tag = "";
    private volatile boolean isClosed;

    private Backend(Dialer dialer) throws IOException {
        this.dialer = dialer;
        this.channel = dialer.dial();
        this.answers = new Answers(channel);
    }

    /** Logs in; a server that asks for a password gets the proof of the secret. */
    public static Backend open(Dialer dialer, Map<String, String> startup, @Nullable SecretProof proof)
            throws IOException {
        var backend = new Backend(dialer);
        try {
            backend.greeting = Greeting.logIn(
                    backend, startup, proof == null ? Greeting.Credentials.NONE : () -> proof.give(backend.channel));
            return backend;
        } catch (IOException | RuntimeException e) {
            backend.close();
            throw e;
        }
    }

    /** The ParameterStatus messages of the login. */
    public Buffer greeting() {
        return greeting.parameters();
    }

    /** Whether the server has reported in_hot_standby at the login. A member does so while it has no leader. */
    public boolean greetsAsStandby() {
        Frames reports = Frames.of(greeting.parameters());
        while (reports.next()) {
            if (reports.bytes().equals(STANDBY)) {
                return true;
            }
        }
        return false;
    }

    /** The major version of PostgreSQL that the server has reported at the login; 0 for none. */
    public int majorVersion() {
        Frames reports = Frames.of(greeting.parameters());
        while (reports.next()) {
            Buffer report = reports.bytes();
            if (Messages.text(report, Frames.HEADER_BYTES).equals(VERSION)) {
                String version = Messages.text(report, Frames.HEADER_BYTES + VERSION.length() + 1);
                return Integer.parseInt(version.replaceFirst("\\D.*", ""));
            }
        }
        return 0;
    }

    /** The connection, for the message that {@link #next} has announced, unless that is a notice or an error. */
    public Channel channel() {
        return channel;
    }

    /** The status of the last ReadyForQuery: I, T or E. */
    public char status() {
        return answers.status();
    }

    /** The tag of the last command that {@link #finish} has read. */
    public String tag() {
        return tag;
    }

    /** Adds messages to the next request. */
    @Override
    public void send(Buffer messages) throws IOException {
        try {
            channel.write(messages);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Sends the request if necessary, and returns the type of the next message. */
    @Override
    public char next() throws IOException {
        try {
            channel.flush();
        } catch (IOException e) {
            close();
            throw e;
        }
        return receive();
    }

    /** Returns the type of the next message without sending, for a second thread. */
    public char receive() throws IOException {
        try {
            return answers.next();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Reads the current ErrorResponse. Throws if it ends the session. */
    @Override
    public Buffer error() throws IOException {
        Buffer error = message();
        ErrorFields fields = ErrorFields.of(error);
        if (!fields.severity().equals("ERROR")) {
            close();
            throw new IOException(fields.message());
        }
        return error;
    }

    /** Reads the current message. */
    @Override
    public Buffer message() throws IOException {
        try {
            return answers.message();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Runs statements without parameters. */
    @CanIgnoreReturnValue
    public List<Row> execute(String sql) throws IOException {
        begin(sql);
        return finish();
    }

    /** Runs the same statements in several sessions at once, and returns all their rows. It reads every answer before it throws. */
    @CanIgnoreReturnValue
    public static List<Row> executeAll(Collection<Backend> sessions, String sql) throws IOException {
        List<Row> rows = new ArrayList<>();
        executeAll(sessions.iterator(), sql, rows);
        return rows;
    }

    private static void executeAll(Iterator<Backend> sessions, String sql, List<Row> rows) throws IOException {
        if (sessions.hasNext()) {
            Backend session = sessions.next();
            session.begin(sql);
            try {
                executeAll(sessions, sql, rows);
            } finally {
                rows.addAll(session.finish());
            }
        }
    }

    /** Runs one statement with parameters in text format. */
    @CanIgnoreReturnValue
    public List<Row> query(String sql, @Nullable String... parameters) throws IOException {
        send(FrontendMessage.run(sql, Arrays.<@Nullable String>asList(parameters)));
        send(FrontendMessage.SYNC);
        return finish();
    }

    /** The first row of {@link #query}. */
    public Row row(String sql, @Nullable String... parameters) throws IOException {
        return query(sql, parameters).getFirst();
    }

    /** Starts statements, so that several servers can work at once. {@link #finish} must follow. */
    public void begin(String sql) throws IOException {
        try {
            channel.write(FrontendMessage.query(Messages.raw(sql)));
            channel.flush();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Reads the answer up to ReadyForQuery. */
    @CanIgnoreReturnValue
    public List<Row> finish() throws IOException {
        QueryResult<Row> result = QueryResult.read(this, Row::new);
        tag = result.tag();
        return result.rows();
    }

    /** Ends the transaction, if there is one. A session that does not answer is closed, which has the same effect. */
    public void rollBack() {
        rollBackAll(List.of(this));
    }

    /** Like {@link #rollBack}, in several sessions at once. */
    public static void rollBackAll(Collection<Backend> sessions) {
        List<Backend> open = sessions.stream()
                .filter(session -> !session.isClosed && session.status() != 'I')
                .toList();
        open.forEach(session -> session.runOrClose(() -> session.begin("ROLLBACK")));
        open.forEach(session -> session.runOrClose(session::finish));
    }

    private void runOrClose(Work work) {
        try {
            if (!isClosed) {
                work.run();
            }
        } catch (IOException | SqlFailure e) {
            close();
        }
    }

    /** Asks the server to cancel the current statement. Any thread may call it. */
    public void cancel() {
        try (Channel other = dialer.dial()) {
            other.write(greeting.key().request());
            other.flush();
            var _ = other.readByte(); // The server closes the connection when it has acted.
        } catch (IOException expected) {
            LOG.tracef("A cancel request has ended: cause=%s", expected.getMessage());
        }
    }

    /** Whether the session is known to be over. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        channel.close();
    }
}
