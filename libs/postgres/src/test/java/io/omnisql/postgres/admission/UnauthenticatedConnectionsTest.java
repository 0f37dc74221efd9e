package io.omnisql.postgres.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
    private static final ClientNetwork ATTACKER = ClientNetwork.of("192.0.2.1");
    private static final ClientNetwork OTHER = ClientNetwork.of("192.0.2.2");

    private final UnauthenticatedConnections connections = new UnauthenticatedConnections(3);
    private final List<String> disconnected = new ArrayList<>();

    private UnauthenticatedConnections.Place add(ClientNetwork client, String name) {
        return connections.add(client, () -> disconnected.add(name));
    }

    @Test
    void newConnectionReplacesTheOldestOfTheLargestNetwork() {
        add(OTHER, "other-1");
        add(ATTACKER, "attacker-1");
        add(ATTACKER, "attacker-2");
        assertThat(disconnected).isEmpty();

        add(ATTACKER, "attacker-3");
        add(OTHER, "other-2");

        assertThat(disconnected).containsExactly("attacker-1", "attacker-2");
        assertThat(connections.size()).isEqualTo(3);
    }

    @Test
    void closedConnectionIsNotClosedAgain() {
        UnauthenticatedConnections.Place authenticated = add(ATTACKER, "authenticated");

        assertThat(authenticated.leave()).isTrue();
        assertThat(authenticated.leave()).isFalse();
        for (int i = 0; i < 4; i++) {
            add(ATTACKER, "silent-" + i);
        }

        assertThat(disconnected).containsExactly("silent-0");
    }

    @Test
    void addressesOfOneIpv6NetworkCountTogether() {
        assertThat(ClientNetwork.of("2001:db8::1")).isEqualTo(ClientNetwork.of("2001:db8::ffff:1"));
        assertThat(ClientNetwork.of("2001:db8:0:1::1")).isNotEqualTo(ClientNetwork.of("2001:db8::1"));
        assertThat(ClientNetwork.of("::ffff:192.0.2.1")).isEqualTo(ATTACKER);
    }
}
