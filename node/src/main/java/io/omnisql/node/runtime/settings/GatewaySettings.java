package io.omnisql.node.runtime.settings;

import java.time.Duration;
import java.util.List;

/**
 * The validated settings of a gateway.
 *
 * @param members host:port of some members
 * @param stopTimeout how long it keeps its clients' connections when it stops
 */
public record GatewaySettings(List<String> members, Duration stopTimeout) {
    private static final String KEY = "omnisql.gateway.members";
    private static final Duration STOP_TIMEOUT_MAX = Duration.ofDays(1);

    /** Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    public static GatewaySettings of(NodeConfig config) {
        if (!config.cluster().members().isEmpty()
                || config.bootstrap().members().isPresent()
                || config.reader().members().isPresent()
                || config.sql().routerSecretFile().isPresent()) {
            throw new IllegalArgumentException(KEY
                    + ": a gateway is no node of a cluster; remove omnisql.cluster.members, omnisql.bootstrap.members,"
                    + " omnisql.reader.members and omnisql.sql.router-secret-file");
        }
        Duration timeout = config.gateway().stopTimeout();
        if (timeout.isNegative() || timeout.compareTo(STOP_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "omnisql.gateway.stop-timeout: " + timeout + " is not between 0 and one day");
        }
        List<String> members = config.gateway()
                .members()
                .orElseThrow(() -> new IllegalArgumentException(
                        KEY + ": a gateway needs host:port of the port for peers of at least one member"));
        return new GatewaySettings(ClusterSettings.addresses(KEY, members), timeout);
    }
}
