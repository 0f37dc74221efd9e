package io.omnisql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.ClientMessage.Bind;
import io.omnisql.session.ClientMessage.Describe;
import io.omnisql.session.ClientMessage.Execute;
import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.session.ClientMessage.Query;
import io.omnisql.session.ClientMessage.SASLInitialResponse;
import io.omnisql.session.ClientMessage.SASLResponse;
import io.omnisql.session.ClientMessage.StartupMessage;
import io.omnisql.session.ClientMessage.Sync;
import io.omnisql.session.ClientMessage.Target;
import io.omnisql.testkit.SharedCluster;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client that sends exactly the given messages. It returns answers as a transcript, such as {@code T D[1|a] C[SELECT 1] Z[I]}.
 * The end of the connection appears as {@code closed}.
 */
final class WireClient implements AutoCloseable {
    static final Sync SYNC = new Sync();
    static final Execute EXECUTE = new Execute("", 0);
    private static final int ANSWER_MILLIS = 60_000;

    private final Socket socket;
    private final DataInputStream in;
    private final Map<String, String> reported = new HashMap<>();
    private CancelKey key = new CancelKey(0, 0);

    /** Connects without sending anything. */
    WireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(ANSWER_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Opens a session of the test class's role. Settings have the form {@code name=value}. */
    static WireClient open(SharedCluster cluster, TestNode node, String... settings) throws IOException {
        return open(node.sqlPort(), cluster.role(), cluster.database(), settings);
    }

    static WireClient open(int port, String role, String database, String... settings) throws IOException {
        Map<String, String> parameters = new HashMap<>(Map.of("user", role, "database", database));
        Arrays.stream(settings).map(each -> each.split("=", 2)).forEach(pair -> parameters.put(pair[0], pair[1]));
        return open(port, parameters, TestCluster.PASSWORD);
    }

    /** Fails with the SQLSTATE and the message if the server refuses the login. */
    static WireClient open(int port, Map<String, String> parameters, String password) throws IOException {
        var client = new WireClient(port);
        client.send(new StartupMessage(3, 0, parameters));
        var scram = new ScramClient(password);
        Buffer message;
        do {
            message = client.next();
            if (message == null || message.getByte(0) == 'E') {
                client.close();
                throw new IOException(
                        message == null
                                ? "closed"
                                : BackendMessage.sqlState(message) + " "
                                        + BackendMessage.toError(message).message());
            }
            client.logIn(message, scram);
        } while (message.getByte(0) != 'Z');
        return client;
    }

    private void logIn(Buffer message, ScramClient scram) {
        Buffer body = Messages.body(message);
        if (message.getByte(0) == 'R' && body.getInt(0) == 10) {
            send(new SASLInitialResponse("SCRAM-SHA-256", scram.first("")));
        } else if (message.getByte(0) == 'R' && body.getInt(0) == 11) {
            send(new SASLResponse(scram.last(body.getBytes(4, body.length()))));
        } else if (message.getByte(0) == 'K') {
            key = new CancelKey(body.getInt(0), body.getInt(4));
        } else if (message.getByte(0) == 'S') {
            String name = Messages.text(body, 0);
            reported.put(name, Messages.utf8(Messages.text(body, name.length() + 1)));
        }
    }

    /** Parse, Bind, Describe and Execute for the unnamed statement. */
    static List<ClientMessage> extended(String sql, String... values) {
        return List.of(new Parse("", sql, List.of()), bind("", values), new Describe(Target.PORTAL, ""), EXECUTE);
    }

    static Bind bind(String statement, String... values) {
        return new Bind("", statement, List.of(), parameters(values), List.of());
    }

    static List<byte[]> parameters(String... values) {
        return Arrays.stream(values).map(value -> value.getBytes(UTF_8)).toList();
    }

    /** The value of a setting that the server has reported at the login. */
    String reported(String setting) {
        return reported.getOrDefault(setting, "");
    }

    CancelKey key() {
        return key;
    }

    /** Sends a CancelRequest to a port, and waits until the server has handled it. */
    static void cancel(int port, CancelKey key) throws IOException {
        try (var canceller = new WireClient(port)) {
            canceller.send(key.request());
            assertThat(canceller.answer()).isEqualTo("closed");
        }
    }

    /** Sends the messages in one write. */
    void send(ClientMessage... messages) {
        Buffer all = Buffer.buffer();
        Arrays.stream(messages).map(ClientMessage::encode).forEach(all::appendBuffer);
        send(all);
    }

    void send(Buffer bytes) {
        try {
            socket.getOutputStream().write(bytes.getBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a Query without waiting for its answer. */
    void start(String sql) {
        send(new Query(sql));
    }

    /** The answer to a Query. */
    String query(String sql) {
        return exchange(new Query(sql));
    }

    /** The answer to one statement in the extended protocol. */
    String prepared(String sql, String... values) {
        List<ClientMessage> messages = new ArrayList<>(extended(sql, values));
        messages.add(SYNC);
        return exchange(messages.toArray(ClientMessage[]::new));
    }

    /** Runs queries that must succeed. */
    void run(String... queries) {
        for (String sql : queries) {
            assertThat(query(sql)).as(sql).doesNotContain("E[", "closed");
        }
    }

    /** The only row of a query, with its columns joined by a bar. */
    String value(String sql) {
        String answer = query(sql);
        assertThat(answer).as(sql).containsOnlyOnce("D[").doesNotContain("E[");
        int start = answer.indexOf("D[") + 2;
        return answer.substring(start, answer.indexOf("] C[", start));
    }

    String exchange(ClientMessage... messages) {
        send(messages);
        return answer();
    }

    /** The messages up to ReadyForQuery. */
    String answer() {
        return answerUpTo("Z");
    }

    /** The messages up to one of these types. */
    String answerUpTo(String types) {
        List<String> transcript = new ArrayList<>();
        Buffer message;
        do {
            message = next();
            transcript.add(message == null ? "closed" : describe(message));
        } while (message != null && types.indexOf(message.getByte(0)) < 0);
        return String.join(" ", transcript);
    }

    /** Whether the server sends nothing for this time. */
    boolean isSilentFor(Duration time) throws IOException {
        socket.setSoTimeout((int) time.toMillis());
        in.mark(1);
        try {
            int _ = in.read();
            in.reset();
            return false;
        } catch (SocketTimeoutException silence) {
            return true;
        } finally {
            socket.setSoTimeout(ANSWER_MILLIS);
        }
    }

    /** The next message; null at the end of the connection. */
    @Nullable
    Buffer next() {
        try {
            int type = in.read();
            return type < 0
                    ? null
                    : Messages.message((char) type, Buffer.buffer(in.readNBytes(in.readInt() - Integer.BYTES)));
        } catch (SocketException reset) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String describe(Buffer message) {
        char type = (char) message.getByte(0);
        int body = Frames.HEADER_BYTES;
        String content = switch (type) {
            case 'C', 'Z', 'd' -> Messages.text(message, body);
            case 'D' ->
                BackendMessage.values(message).stream()
                        .map(value -> value == null ? "null" : new String(value, UTF_8))
                        .collect(joining("|"));
            case 'E', 'N' ->
                (BackendMessage.sqlState(message) + " "
                                + BackendMessage.toError(message).message() + " " + BackendMessage.field(message, 'P'))
                        .strip();
            case 'S' ->
                Messages.body(message).toString(UTF_8).replace('\0', ' ').strip();
            case 'A' ->
                message.getString(body + Integer.BYTES, message.length())
                        .replace('\0', ' ')
                        .strip();
            default -> null;
        };
        return content == null ? String.valueOf(type) : type + "[" + content + "]";
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
