package io.omnisql.node.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Makes the calls of the console's page at one node, with these secrets. */
record Browser(TestNode node, String cookie, String key) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static Browser visitor(TestNode node) {
        return new Browser(node, "other=1", "none");
    }

    static Browser login(TestNode node, String role) {
        var answer = visitor(node).call("api/login", Map.of("role", role, "password", TestCluster.PASSWORD));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        String cookie = answer.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie)
                .startsWith("omnisql-session-" + node.httpPort() + "=")
                .containsIgnoringCase("HttpOnly")
                .contains("SameSite=Strict");
        return new Browser(
                node,
                cookie.substring(0, cookie.indexOf(';')),
                json(answer).path("key").asString());
    }

    /** A GET without a body, else a POST. The headers replace those of the page. */
    CompletableFuture<HttpResponse<String>> start(String path, @Nullable Object body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + "/console/" + path))
                .timeout(TestCluster.TIMEOUT)
                .header("Cookie", cookie);
        if (!key.isEmpty()) {
            request.header(BrowserRules.KEY_HEADER, key);
        }
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        if (body != null) {
            request.POST(
                    HttpRequest.BodyPublishers.ofString(JSON.valueToTree(body).toString()));
        }
        return CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> call(String path, @Nullable Object body, String... headers) {
        return start(path, body, headers).join();
    }

    /** The status and the error's code. */
    String outcome(String path, @Nullable Object body, String... headers) {
        var answer = call(path, body, headers);
        return (answer.statusCode() + " " + json(answer).at("/error/code").asString()).strip();
    }

    JsonNode done(String path, @Nullable Object body) {
        var answer = call(path, body);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return json(answer);
    }

    static JsonNode json(HttpResponse<String> answer) {
        return JSON.readTree(answer.body());
    }
}
