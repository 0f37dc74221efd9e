package io.omnisql.node.runtime.recovery;

import io.omnisql.base.file.DurableFile;
import io.omnisql.node.cluster.membership.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * The order to turn this node into a cluster of its own. The file exists from before the first change until after the last one, so that
 * the node completes the same recovery after a crash.
 *
 * @param clusterUid the cluster that lost its quorum
 * @param nextClusterUid of the new cluster
 * @param nextConfigurationId the first configuration of the new cluster; a log that contains it, or a later one, has been changed
 *     already
 */
public record RecoveryOrder(UUID clusterUid, UUID nextClusterUid, long nextConfigurationId) {
    private static final String NAME = "recover-from-quorum-loss.json";

    /** Stores the order. It is durable when this returns. */
    public void write(Path folder) throws IOException {
        DurableFile.write(folder.resolve(NAME), Json.write(this));
    }

    /** An order that has not been completed; empty if there is none. */
    public static Optional<RecoveryOrder> read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        return Files.exists(file)
                ? Optional.of(Json.read(Files.readAllBytes(file), RecoveryOrder.class))
                : Optional.empty();
    }

    /** Deletes the completed order durably, so that the node never repeats the recovery after the new cluster has gone on. */
    public static void delete(Path folder) throws IOException {
        DurableFile.delete(folder.resolve(NAME));
    }
}
