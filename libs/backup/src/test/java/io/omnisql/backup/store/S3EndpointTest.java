package io.omnisql.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the requests for an S3 store go. Only a server on loopback gets any. */
class S3EndpointTest {
    private static final Map<String, String> KEYS =
            Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");

    @ParameterizedTest
    @CsvSource({
        ",                                https, s3.here.amazonaws.com, -1,   ''",
        "https://s3.amazonaws.com/,       https, s3.here.amazonaws.com, -1,   ''",
        "https://bucket.store.invalid/,   https, store.invalid,         -1,   ''",
        "http://My_Store:9000/a_b/c//,    http,  my_store,              9000, /a_b/c",
        "http://[::1]:9000,               http,  [::1],                 9000, ''"
    })
    void endpointIsThatOfTheSettingsOrOfTheRegion(String given, String scheme, String host, int port, String path) {
        assertThat(S3Endpoint.of(Service.of(settings(given, "here"), KEYS)))
                .contains(new S3Endpoint(scheme, host, port, path));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https | a.store.invalid | HTTPS_PROXY=http://proxy:1 HTTP_PROXY=http://other:2 | proxy:1
            https | a.store.invalid | HTTP_PROXY=http://proxy:1                            | none
            http  | a.store.invalid | http_proxy=proxy                                     | proxy:80
            http  | a.store.invalid | HTTP_PROXY=http://my_proxy:1                         | my_proxy:1
            http  | a.store.invalid | HTTP_PROXY=HTTPS://me:a@b^%@proxy                    | proxy:443
            http  | a.store.invalid | HTTP_PROXY=http://[::1]:1                            | [::1]:1
            https | a.store.invalid | HTTPS_PROXY= all_proxy=http://proxy:1/               | proxy:1
            https | a.store.invalid | ALL_PROXY=proxy:1 NO_PROXY=x,.store.invalid          | none
            https | a.store.invalid | ALL_PROXY=proxy:1 no_proxy=STORE.invalid             | none
            https | a.store.invalid | ALL_PROXY=proxy:1 NO_PROXY=ore.invalid,,10.0.0.0/8   | proxy:1
            https | a.store.invalid | ALL_PROXY=proxy:1 NO_PROXY=*                         | none
            http  | 192.0.2.130     | ALL_PROXY=proxy:1 NO_PROXY=192.0.2.128/25            | none
            http  | 192.0.2.127     | ALL_PROXY=proxy:1 NO_PROXY=192.0.2.128/25,::/0,2.127 | proxy:1
            http  | [::1]           | ALL_PROXY=proxy:1 NO_PROXY=::1                       | none
            """)
    void proxyFollowsTheUsualVariables(String scheme, String host, String variables, String expected) {
        Map<String, String> environment = new HashMap<>();
        for (String variable : variables.split(" ", -1)) {
            environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
        }

        var proxy = ProxyVariables.forEndpoint(new S3Endpoint(scheme, host, -1, ""), environment);

        assertThat(proxy.map(Object::toString).orElse("none")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://me:top secret@proxy", "socks5://me:secret@proxy:1", "http://me:secret"})
    void malformedProxyIsRefusedWithoutItsPassword(String url) {
        var endpoint = new S3Endpoint("http", "store.invalid", -1, "");

        assertThatThrownBy(() -> ProxyVariables.forEndpoint(endpoint, Map.of("HTTP_PROXY", url)))
                .hasMessageContaining("proxy is malformed")
                .hasMessageNotContaining("secret");
    }

    @Test
    void hostAndRegionWithUnderscoresAreReachedThroughAProxyWithAPassword() throws IOException {
        String login = "Basic " + Base64.getEncoder().encodeToString("me:a@b+c@%".getBytes(UTF_8));
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                var headers = exchange.getRequestHeaders();
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                boolean isKnown = login.equals(headers.getFirst("Proxy-Authorization"));
                if (isKnown) {
                    requests.add(exchange.getRequestURI() + " " + headers.entrySet() + " " + body);
                }
                exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"proxy\"");
                exchange.sendResponseHeaders(isKnown ? 200 : 407, -1);
            }
        });
        proxy.start();
        var environment = new HashMap<>(KEYS);
        environment.put(
                "HTTP_PROXY",
                "http://me:a%40b+c@%@127.0.0.1:" + proxy.getAddress().getPort());

        try (var store = new S3Store(
                settings("http://my_store.invalid:9000/s3", "my_site"), Duration.ofMinutes(1), environment)) {
            store.put("key", "content".getBytes(UTF_8));
        } finally {
            proxy.stop(0);
        }

        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("http://my_store.invalid:9000/s3/bucket/prefix/key ")
                .contains("Host=[my_store.invalid:9000]", "/my_site/s3/aws4_request")
                .endsWith(" content");
    }

    private static StoreSettings settings(String endpoint, String region) {
        return new StoreSettings(
                "s3://bucket/prefix",
                Optional.ofNullable(endpoint),
                Optional.of(region),
                Optional.empty(),
                false,
                Optional.empty());
    }
}
