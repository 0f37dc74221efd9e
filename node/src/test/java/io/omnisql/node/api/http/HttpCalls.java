package io.omnisql.node.api.http;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.testkit.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/** A client of a node's HTTP port. */
final class HttpCalls implements AutoCloseable {
    private static final Duration TIMEOUT = TestCluster.TIMEOUT;
    private final HttpClient client = HttpClient.newHttpClient();
    private final URI node;

    HttpCalls(URI node) {
        this.node = node;
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(node.resolve(path)));
    }

    /** Header names and values in turn. */
    HttpResponse<String> sql(String json, String... headers) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(node.resolve("/v1/sql"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json));
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    /** Sends the request with a chunked body. */
    HttpResponse<String> sqlInChunks(String json, String... headers) throws IOException, InterruptedException {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        return send(HttpRequest.newBuilder(node.resolve("/v1/sql"))
                .header("Content-Type", "application/json")
                .headers(headers)
                .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes))));
    }

    HttpResponse<String> post(String path, String body, String contentType) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(node.resolve(path))
                .header("Content-Type", contentType)
                .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        // The timeout of a request would not cover its response's body.
        return Blocking.await(
                client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()), TIMEOUT, "No whole response");
    }

    static String basic(String role, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((role + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
