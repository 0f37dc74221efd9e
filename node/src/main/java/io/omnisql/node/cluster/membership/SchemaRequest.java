package io.omnisql.node.cluster.membership;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The wanted state of a schema, whose name has no quotes. Null means that it is present, and that the first role owns it. */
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
