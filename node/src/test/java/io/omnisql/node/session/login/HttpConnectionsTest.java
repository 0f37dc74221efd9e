package io.omnisql.node.session.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpConnectionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"omnisql.sql.port", "omnisql.peer.port"})
    void leavesAnotherPortAloneThatHasTheNumberOfTheUnusedOneForHttps(String key) {
        var config = new SmallRyeConfigBuilder()
                .withDefaultValues(Map.of("quarkus.http.port", "8080", "quarkus.http.ssl-port", "8443", key, "8443"))
                .build();

        assertThat(HttpConnections.httpPorts(config)).containsExactly(8080);
    }
}
