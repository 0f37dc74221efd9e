package io.omnisql.node.cluster.membership;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a schema.
 *
 * @param name as PostgreSQL stores it, without quotes
 * @param present false if the schema must not exist; null means true
 * @param owner the role that owns the schema; null means the cluster's first role
 */
public record SchemaRequest(
        String name, @Nullable Boolean present, @Nullable String owner) {
    /** Throws {@link IllegalArgumentException} if a name cannot be used. */
    public SchemaRequest {
        RoleRequest.checkName("name", Objects.requireNonNull(name, "name"));
        if (owner != null) {
            RoleRequest.checkName("owner", owner);
        }
    }

    /** Whether the schema must not exist. */
    public boolean isDropped() {
        return Boolean.FALSE.equals(present);
    }
}
