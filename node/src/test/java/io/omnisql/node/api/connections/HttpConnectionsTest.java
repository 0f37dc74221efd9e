package io.omnisql.node.api.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpConnectionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"omnisql.sql", "omnisql.peer"})
    void leavesAnotherPortAloneThatHasTheNumberOfTheUnusedOneForHttps(String name) {
        assertThat(httpBeside(name, "0.0.0.0", 8443))
                .accepts(address("127.0.0.1", 8080))
                .rejects(address("127.0.0.1", 8443));
    }

    @ParameterizedTest
    @ValueSource(strings = {"omnisql.sql", "omnisql.peer"})
    void limitsHttpWhenAnotherPortHasItsNumberOnAnotherAddress(String name) {
        assertThat(httpBeside(name, "127.0.0.2", 8080))
                .accepts(address("127.0.0.1", 8080))
                .rejects(address("127.0.0.2", 8080));
    }

    private static Predicate<InetSocketAddress> httpBeside(String name, String host, int port) {
        return HttpConnections.httpAddresses(new SmallRyeConfigBuilder()
                .withDefaultValues(Map.of(
                        "quarkus.http.port",
                        "8080",
                        "quarkus.http.ssl-port",
                        "8443",
                        name + ".host",
                        host,
                        name + ".port",
                        "" + port))
                .build());
    }

    private static InetSocketAddress address(String host, int port) {
        return new InetSocketAddress(host, port);
    }
}
