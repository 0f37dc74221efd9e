package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a schema. Names have no quotes. Null means that it is present, that the first role owns it, and that it is in the
 * cluster's first database.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchemaRequest(
        String name,
        @Nullable Boolean present,
        @Nullable String owner,
        @Nullable String database) {
    /** Throws {@link IllegalArgumentException} if a name cannot be used. */
    public SchemaRequest {
        RoleRequest.checkName("name", Objects.requireNonNull(name, "name"));
        RoleRequest.checkName("owner", owner);
        RoleRequest.checkName("database", database);
    }

    /** Whether the schema must not exist. */
    public boolean isDropped() {
        return Boolean.FALSE.equals(present);
    }
}
