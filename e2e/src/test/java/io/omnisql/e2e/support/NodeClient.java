package io.omnisql.e2e.support;

import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/** A client of one forwarded HTTPS port of a node. */
final class NodeClient implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(15);

    private final LocalPortForward port;
    private final HttpClient http;

    NodeClient(LocalPortForward port, SSLContext trust) {
        this.port = port;
        this.http = HttpClient.newBuilder().sslContext(trust).build();
    }

    /** Returns one field of the node's status as text. */
    String status(String field) throws IOException, InterruptedException {
        return field(answer(request("/v1/status").build()), field);
    }

    /** Returns one field of an answer of the admin API as text. */
    String adminField(String path, String token, String field) throws IOException, InterruptedException {
        return field(
                answer(request(path).header("Authorization", "Bearer " + token).build()), field);
    }

    private static String field(String body, String field) throws IOException {
        Matcher found = Pattern.compile("\"" + field + "\":\"?([^\",}]*)").matcher(body);
        if (!found.find()) {
            throw new IOException("No " + field + " in " + body);
        }
        return found.group(1);
    }

    /** Returns the value of one of the node's metrics that has no labels. */
    String metric(String name) throws IOException, InterruptedException {
        return answer(request("/q/metrics").build())
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    /** Reads metrics with USER:PASSWORD. */
    String metrics(String login) throws IOException, InterruptedException {
        String encoded = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
        return answer(
                request("/metrics").header("Authorization", "Basic " + encoded).build());
    }

    /** Sends a request to the admin API. */
    void order(String path, String token, String body) throws IOException, InterruptedException {
        answer(request(path)
                .header("Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://localhost:" + port.getLocalPort() + path))
                .timeout(ANSWER_MAX);
    }

    private String answer(HttpRequest request) throws IOException, InterruptedException {
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(request.uri() + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        port.close();
    }
}
