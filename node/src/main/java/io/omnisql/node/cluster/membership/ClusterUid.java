package io.omnisql.node.cluster.membership;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the unique id of a cluster from the nonce of its bootstrap. */
public final class ClusterUid {
    private ClusterUid() {}

    /** Always returns the same uid for the same text. */
    public static UUID of(String nonce) {
        return UUID.nameUUIDFromBytes(("omnisql:" + nonce).getBytes(StandardCharsets.UTF_8));
    }
}
