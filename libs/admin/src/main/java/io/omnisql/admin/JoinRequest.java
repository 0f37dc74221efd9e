package io.omnisql.admin;

import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** The cluster to join, an id that was never used before, and peer addresses of its nodes, of which one must answer. */
public record JoinRequest(UUID clusterUid, long memberId, List<String> members) {
    public JoinRequest {
        Objects.requireNonNull(clusterUid, "clusterUid");
        members = List.copyOf(Objects.requireNonNull(members, "members"));
    }
}
