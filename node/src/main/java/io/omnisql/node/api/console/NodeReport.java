package io.omnisql.node.api.console;

import com.fasterxml.jackson.annotation.JsonRawValue;
import io.omnisql.base.health.Warning;
import io.omnisql.node.replication.slots.SlotStatus;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a node says about itself, as JSON for its peers and the page. A later version may add fields.
 *
 * @param address host:port at which peers reach it
 * @param postgres what its PostgreSQL does
 * @param links the nodes to which it has a working connection
 * @param lagBytes decided WAL that it has not replayed
 * @param slots the logical replication slots of the cluster
 * @param history the {@link LoadHistory.Columns}
 */
record NodeReport(
        String role,
        @Nullable Long leader,
        String address,
        UUID incarnation,
        int httpPort,
        String location,
        String version,
        long uptimeSeconds,
        String postgres,
        @Nullable String problem,
        List<Warning> warnings,
        boolean draining,
        boolean caughtUp,
        List<Long> links,
        long decidedIndex,
        long appliedIndex,
        long lagEntries,
        long lagBytes,
        int sqlConnections,
        int backends,
        int waitingForBackend,
        int pinnedSessions,
        int gateways,
        int gatewayClients,
        List<SlotStatus> slots,
        @JsonRawValue String history) {

    /** The name of a state in JSON. */
    static String text(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
