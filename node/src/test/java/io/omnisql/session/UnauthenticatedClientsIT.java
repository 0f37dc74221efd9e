package io.omnisql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients without a password cannot affect other clients. */
@Tag("long")
@Timeout(180)
class UnauthenticatedClientsIT {
    private static final String SELECT = "{\"sql\": \"SELECT 1\"}";
    private static final int PLACES = 500;
    private static final Duration SOON = Duration.ofSeconds(10);

    @TempDir
    static Path folder;

    @AutoClose
    static TestCluster cluster;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void startOneNode() throws IOException {
        cluster = TestCluster.start(folder, 1);
        Awaitility.await("SQL over HTTP, which is served a moment after the SQL port")
                .atMost(TestCluster.TIMEOUT)
                .until(() -> cluster.node(1).sql(SELECT).statusCode() == 200);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        return socket;
    }

    private static void assertClientsAreServed() throws SQLException {
        TestNode node = cluster.node(1);
        assertThat(node.isRunning()).as(() -> node.logTail()).isTrue();
        long start = System.nanoTime();
        assertThat(node.sql(SELECT).statusCode()).isEqualTo(200);
        assertThat(node.status("role")).isEqualTo("leader");
        try (Connection connection = cluster.connect(1, "local")) {
            assertThat(TestCluster.query(connection, "SELECT 1")).containsExactly("1");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(SOON);
    }

    @Test
    void unfinishedBodiesDoNotFillTheHeap() throws Exception {
        int length = 16_000_000;
        byte[] chunk = " ".repeat(250_000).getBytes(StandardCharsets.US_ASCII);
        try (ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 30; i++) {
                OutputStream out = connect(cluster.node(1).httpPort()).getOutputStream();
                var _ = senders.submit(() -> {
                    out.write(("POST /v1/sql HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                                    + "Content-Length: " + length + "\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
                    for (int left = length; left > chunk.length; left -= chunk.length) {
                        out.write(chunk);
                    }
                    return null;
                });
            }
            senders.shutdown();
            try {
                boolean _ =
                        senders.awaitTermination(5, TimeUnit.SECONDS); // The senders block when the node stops reading.
                assertClientsAreServed();
            } finally {
                disconnect(); // Otherwise the executor would wait for its senders.
            }
        }
    }

    private static byte[] startupPacket() {
        byte[] parameters = "user\0app\0database\0omnisql\0\0".getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(8 + parameters.length)
                .putInt(8 + parameters.length)
                .putInt(3 << 16)
                .put(parameters)
                .array();
    }

    /** A busy client needs that long for its proofs when it opens a pool of connections. */
    @Test
    void clientMayPauseDuringItsLogin() throws Exception {
        Socket socket = connect(cluster.node(1).sqlPort());
        socket.setSoTimeout(12_000);
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

        socket.setSoTimeout((int) SOON.toMillis());
        socket.getOutputStream().write(startupPacket());

        assertThat(socket.getInputStream().read())
                .as("an authentication request")
                .isEqualTo('R');
    }

    @Test
    void silentConnectionsDoNotBlockOthers() throws Exception {
        byte[] startup = startupPacket();
        for (int i = 0; i < PLACES + 10; i++) {
            connect(cluster.node(1).sqlPort()).getOutputStream().write(startup);
            connect(cluster.node(1).httpPort()).getOutputStream().write('P');
            connect(cluster.node(1).adminPort()).getOutputStream().write('G');
        }

        assertClientsAreServed();

        assertThat(cluster.node(1).get("/q/health/ready")).contains("UP");
        assertThat(sockets.get(1).getInputStream().read())
                .as("the oldest connections were closed")
                .isEqualTo(-1);
    }

    @Test
    void connectionPoolCanOpenAllConnectionsAtOnce() throws Exception {
        Callable<Connection> open = () -> cluster.connect(1, "local");
        List<Connection> connections = new ArrayList<>();
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Connection> opened : pool.invokeAll(Collections.nCopies(200, open))) {
                connections.add(opened.get());
            }
            assertThat(TestCluster.query(connections.getLast(), "SELECT 1")).containsExactly("1");
        } finally {
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void passwordsCannotBeGuessedQuickly() throws Exception {
        var checked = new AtomicInteger();
        long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        try (ExecutorService attackers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                var _ = attackers.submit(() -> {
                    while (System.nanoTime() < end) {
                        guess("127.0.0.3", "wrong" + checked.get(), checked);
                    }
                });
            }
            try (Connection elsewhere = connectFrom("127.0.0.2", TestCluster.PASSWORD)) {
                assertThat(System.nanoTime()).as("while others guess").isLessThan(end);
                assertThat(TestCluster.query(elsewhere, "SELECT 1")).containsExactly("1");
            }
        }

        assertThat(checked.get()).isBetween(10, 40);
    }

    private static void guess(String client, String password, AtomicInteger checked) {
        try (Connection _ = connectFrom(client, password)) {
            throw new AssertionError(password + " is not the password");
        } catch (SQLException refused) {
            if ("28P01".equals(refused.getSQLState())) {
                checked.incrementAndGet();
            }
        }
    }

    private static Connection connectFrom(String client, String password) throws SQLException {
        var properties = new Properties();
        properties.setProperty("user", "app");
        properties.setProperty("password", password);
        properties.setProperty("localSocketAddress", client);
        properties.setProperty("socketTimeout", "5"); // The last guesses would wait for half a minute.
        return DriverManager.getConnection(cluster.node(1).jdbcUrl(), properties);
    }

    @Test
    void passwordsCannotBeGuessedQuicklyOverHttpEither() throws Exception {
        TestNode node = cluster.node(1);
        assertThat(node.sql(SELECT).statusCode()).isEqualTo(200);
        int checked = 0;
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (int i = 0; i < 100; i++) {
                String credentials =
                        Base64.getEncoder().encodeToString(("app:wrong" + i).getBytes(StandardCharsets.UTF_8));
                HttpRequest guess = HttpRequest.newBuilder(uri(node.httpPort(), "/v1/sql"))
                        .header("Authorization", "Basic " + credentials)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(SELECT))
                        .build();
                int status =
                        client.send(guess, HttpResponse.BodyHandlers.ofString()).statusCode();
                assertThat(status).isIn(401, 503);
                checked += status == 401 ? 1 : 0;
            }
        }

        assertThat(checked).isBetween(10, 40);
        assertThat(node.sql(SELECT).statusCode()).as("a client that is known").isEqualTo(200);
        cluster.connect(1, "local").close(); // A correct password ends the pauses, which would delay the other tests.
    }

    private static URI uri(int port, String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    @Test
    void http2NeedsEncryption() throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_2).build()) {
            HttpResponse<String> status = client.send(
                    HttpRequest.newBuilder(uri(cluster.node(1).httpPort(), "/v1/status"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());

            assertThat(status.statusCode()).isEqualTo(200);
            assertThat(status.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        }
    }

    @Test
    void onlyAuthenticatedConnectionsAreKeptForReuse() throws Exception {
        TestNode node = cluster.node(1);
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (URI open : List.of(uri(node.httpPort(), "/v1/status"), uri(node.adminPort(), "/q/health"))) {
                HttpResponse<Void> response =
                        client.send(HttpRequest.newBuilder(open).build(), HttpResponse.BodyHandlers.discarding());
                assertThat(response.headers().allValues("Connection"))
                        .as("%s", open)
                        .containsExactly("close");
            }
        }

        assertThat(node.sql(SELECT).headers().allValues("Connection")).isEmpty();
    }

    /** Returns the status line of the response to a browser request with this host name. */
    private String statusLine(int port, String host, String path) throws IOException {
        Socket socket = connect(port);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + ":" + port + "\r\nConnection: close\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("");
    }

    @Test
    void dnsRebindingIsPrevented() throws IOException {
        TestNode node = cluster.node(1);
        assertThat(statusLine(node.httpPort(), "evil.example", "/v1/status")).contains(" 421 ");
        assertThat(statusLine(node.httpPort(), "evil.example", "/q/openapi")).contains(" 421 ");
        for (String path : List.of("/q/metrics", "/q/health", "/q/health/ready")) {
            assertThat(statusLine(node.adminPort(), "evil.example", path)).contains(" 421 ");
            assertThat(statusLine(node.adminPort(), "localhost", path)).contains(" 200 ");
        }
        assertThat(statusLine(node.httpPort(), "localhost", "/v1/status")).contains(" 200 ");
        assertThat(statusLine(node.httpPort(), "127.0.0.1", "/v1/status")).contains(" 200 ");
    }

    @Test
    void proxyMayKeepItsHostNameForSqlAndTheAdminApi() throws IOException {
        TestNode node = cluster.node(1);
        assertThat(statusLine(node.httpPort(), "db.example", "/v1/sql")).contains(" 405 ");
        assertThat(statusLine(node.adminPort(), "db.example", "/admin/v1/membership"))
                .contains(" 401 ");
    }

    @Test
    void adminApiRequiresATokenOnLoopback() throws IOException {
        TestNode node = cluster.node(1);

        assertThat(statusLine(node.adminPort(), "localhost", "/admin/v1/membership"))
                .contains(" 401 ");
        assertThat(node.get("/admin/v1/membership")).contains("\"state\":\"Voting\"");
    }
}
