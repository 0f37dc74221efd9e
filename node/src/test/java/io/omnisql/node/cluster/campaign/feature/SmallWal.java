package io.omnisql.node.cluster.campaign.feature;

import java.util.Map;

/** Frequent checkpoints, which remove WAL early. */
final class SmallWal implements Feature {
    @Override
    public Map<String, String> settings() {
        return Map.of(
                "OMNISQL_POSTGRES_PARAMETERS_MAX_WAL_SIZE", "32MB",
                "OMNISQL_POSTGRES_PARAMETERS_MIN_WAL_SIZE", "32MB",
                "OMNISQL_POSTGRES_PARAMETERS_CHECKPOINT_TIMEOUT", "30s");
    }
}
