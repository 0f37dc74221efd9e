package io.omnisql.node.cluster.campaign.feature;

import io.omnisql.testkit.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Each member gets other parameters whenever it starts again, also of those that a standby needs from its primary. */
final class ChangedParameters implements Feature {
    private static final Map<String, List<String>> VALUES = new TreeMap<>(Map.of(
            "MAX_CONNECTIONS", List.of("100", "200", "500"),
            "MAX_LOCKS_PER_TRANSACTION", List.of("64", "128", "256"),
            "MAX_PREPARED_TRANSACTIONS", List.of("20", "100", "300"),
            "MAX_WORKER_PROCESSES", List.of("8", "12", "16"),
            "MAX_WAL_SENDERS", List.of("10", "14"),
            "MAX_REPLICATION_SLOTS", List.of("10", "20"),
            "SHARED_BUFFERS", List.of("2MB", "16MB", "128MB"),
            "TRACK_COMMIT_TIMESTAMP", List.of("on", "off"),
            "WAL_COMPRESSION", List.of("off", "pglz"),
            "AUTOVACUUM_NAPTIME", List.of("2s", "1min")));

    @Override
    public void beforeFault(TestCluster cluster, Random random) {
        for (int member : Clients.MEMBERS) {
            VALUES.forEach((name, values) -> cluster.node(member)
                    .set("OMNISQL_POSTGRES_PARAMETERS_" + name, values.get(random.nextInt(values.size()))));
        }
    }
}
