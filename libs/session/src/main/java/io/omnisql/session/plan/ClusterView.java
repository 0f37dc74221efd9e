package io.omnisql.session.plan;

import org.jspecify.annotations.Nullable;

/**
 * What a plan needs to know about the cluster.
 *
 * @param own the PostgreSQL for reads at the levels local and linearizable; null if there is none that can take the request
 */
public record ClusterView(
        Role role, boolean hasLeader, @Nullable Site own) {
    /** What the client's node is. */
    public enum Role {
        MEMBER,
        READ_REPLICA,
        GATEWAY
    }
}
