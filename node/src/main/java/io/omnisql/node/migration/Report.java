package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.node.cluster.membership.IdentityFile;
import io.omnisql.node.cluster.membership.NodeIdentity;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The answer to the discovery request of a node that migrates.
 *
 * @param state null if this node has no old data
 * @param isSealed whether that state is final
 * @param firstConfiguration the configuration in which the new log begins; null unless this node has migrated
 */
record Report(
        UUID clusterUid,
        @Nullable OldState state,
        boolean isSealed,
        @Nullable ClusterMembership firstConfiguration) {

    /** The old release refuses this request, and logs the name of the field that it does not know. */
    private static final String REQUEST = "{\"a newer release waits until this node is upgraded too\":1}";

    static byte[] request() {
        return REQUEST.getBytes(StandardCharsets.US_ASCII);
    }

    static boolean isRequest(byte[] request) {
        return Arrays.equals(request, request());
    }

    /** The report of a node whose folder has today's format. */
    static Report ofRunning(IdentityFile file) {
        NodeIdentity.Belonging own = file.get().belonging();
        return new Report(
                own.clusterUid(), null, false, file.isSealed() ? own.beginning().configuration() : null);
    }
}
