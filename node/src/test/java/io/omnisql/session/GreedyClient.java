package io.omnisql.session;

import static io.omnisql.testkit.TestCluster.DATABASE;
import static io.omnisql.testkit.TestCluster.PASSWORD;
import static io.omnisql.testkit.TestCluster.ROLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.session.ClientMessage.Parse;
import io.omnisql.testkit.TestNode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * A client of an ordinary role that makes a node keep memory. It streams its requests, so it needs little memory itself, and writes no row.
 *
 * @param bytes the size of its request, pipeline or setting
 * @param messagesRead how many messages it reads afterwards
 */
record GreedyClient(TestNode node, Kind kind, int bytes, int messagesRead) {
    /** Writes wait while this table is locked. */
    static final String TABLE = "greedy";

    private static final int BYTES_MIN = 20_000;
    private static final int BYTES_MAX = 19_000_000;
    private static final int MESSAGES_READ_MAX = 3;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int STATEMENT_BYTES = 4_000;
    private static final int PIPELINED_QUERY_BYTES = 100_000;
    private static final String EMPTY_WRITE = "INSERT INTO " + TABLE + " SELECT 1 WHERE '' = ";

    enum Kind {
        LARGE_WRITE,
        UNREAD_ANSWERS,
        NAMED_STATEMENTS,
        LARGE_SETTING,
        JSON_OVER_HTTP,
        UNREAD_ROWS_OVER_HTTP,
        UNREAD_VALUE_OVER_HTTP,
        UNREAD_NOTIFICATIONS
    }

    /** The sizes are log-uniform, with a mean of 2.8 MB. */
    static GreedyClient random(List<TestNode> nodes, RandomGenerator random) {
        return new GreedyClient(
                nodes.get(random.nextInt(nodes.size())),
                Kind.values()[random.nextInt(Kind.values().length)],
                (int) Math.exp(random.nextDouble(Math.log(BYTES_MIN), Math.log(BYTES_MAX))),
                random.nextInt(MESSAGES_READ_MAX + 1));
    }

    /** For HTTP, the result only serves as a socket. */
    WireClient connect() throws IOException {
        return usesHttp() ? new WireClient(node.httpPort()) : WireClient.open(node.sqlPort(), ROLE, DATABASE);
    }

    private boolean usesHttp() {
        return kind.name().endsWith("_OVER_HTTP");
    }

    /** Blocks while the node does not read. A listener falls behind for the given time before it sends a query. */
    void act(WireClient connection, Duration lag) {
        switch (kind) {
            case LARGE_WRITE -> sendQuery(connection, EMPTY_WRITE, bytes);
            case UNREAD_ANSWERS -> sendQueries(connection);
            case NAMED_STATEMENTS -> prepareStatements(connection);
            case LARGE_SETTING ->
                connection.start("SELECT length(set_config('greedy.value', repeat('x', " + bytes + "), false))");
            case JSON_OVER_HTTP -> postJson(connection);
            case UNREAD_ROWS_OVER_HTTP ->
                postQuery(connection, "SELECT repeat('x', 1000) FROM generate_series(1, " + bytes / 1000 + ")");
            case UNREAD_VALUE_OVER_HTTP -> postQuery(connection, "SELECT repeat('x', " + bytes + ") || chr(8364)");
            case UNREAD_NOTIFICATIONS -> listen(connection, lag);
        }
        for (int i = 0; i < messagesRead && !usesHttp(); i++) {
            connection.next();
        }
    }

    private void sendQueries(WireClient connection) {
        for (int sent = 0; sent < bytes; sent += PIPELINED_QUERY_BYTES) {
            sendQuery(connection, "SELECT repeat('x', 300000) WHERE '' <> ", PIPELINED_QUERY_BYTES);
        }
    }

    private void prepareStatements(WireClient connection) {
        String literal = "'" + "x".repeat(STATEMENT_BYTES) + "'";
        for (int i = 0; i < bytes / STATEMENT_BYTES; i++) {
            connection.send(new Parse("s" + i, "SELECT " + i + ", " + literal, List.of()));
        }
        connection.send(WireClient.SYNC);
    }

    /** Each listener sends 400 KB to all others. */
    private static void listen(WireClient connection, Duration lag) {
        connection.query("LISTEN greedy");
        connection.start("SELECT count(pg_notify('greedy', n || repeat('x', 7900))) FROM generate_series(1, 50) n");
        LockSupport.parkNanos(lag.toNanos());
        connection.start("SELECT 1");
    }

    /** The parameter is an array of small objects, whose tree would take many times their size. */
    private void postJson(WireClient connection) {
        String start = "{\"sql\": \"" + EMPTY_WRITE + "$1::text\", \"parameters\": [[";
        String element = "{\"n\":1},";
        String end = "{}]]}";
        int elements = bytes / element.length();
        connection.send(Buffer.buffer(head(start.length() + elements * element.length() + end.length()) + start));
        sendRepeated(connection, element, elements);
        connection.send(Buffer.buffer(end));
    }

    private void postQuery(WireClient connection, String sql) {
        String body = "{\"sql\": \"" + sql + "\"}";
        connection.send(Buffer.buffer(head(body.length()) + body));
    }

    private String head(int bodyBytes) {
        return String.join(
                "\r\n",
                "POST /v1/sql HTTP/1.1",
                "Host: 127.0.0.1:" + node.httpPort(),
                "Authorization: Basic " + Base64.getEncoder().encodeToString((ROLE + ":" + PASSWORD).getBytes(UTF_8)),
                "Content-Type: application/json",
                "Content-Length: " + bodyBytes,
                "\r\n");
    }

    /** Sends a Query that ends with a literal of this size. Unlike a comment, pg_stat_statements does not store that. */
    private static void sendQuery(WireClient connection, String sql, int literalBytes) {
        String start = sql + "'";
        String end = "'\0";
        int length = Integer.BYTES + start.length() + literalBytes + end.length();
        connection.send(Buffer.buffer("Q").appendInt(length).appendString(start));
        sendRepeated(connection, "x", literalBytes);
        connection.send(Buffer.buffer(end));
    }

    private static void sendRepeated(WireClient connection, String text, int count) {
        int perChunk = CHUNK_BYTES / text.length();
        for (int left = count; left > 0; left -= perChunk) {
            connection.send(Buffer.buffer(text.repeat(Math.min(left, perChunk))));
        }
    }
}
