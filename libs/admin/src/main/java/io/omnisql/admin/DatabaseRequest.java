package io.omnisql.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a database. Names have no quotes.
 *
 * @param present false if the database must not exist; null means true
 * @param owner null keeps the owner; a new database then belongs to the first role
 * @param extensions applied in this order; others stay as they are
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DatabaseRequest(
        String name,
        @Nullable Boolean present,
        @Nullable String owner,
        @Nullable List<Extension> extensions) {
    private static final int EXTENSIONS_MAX = 100;
    private static final String FIRST_DATABASE = "omnisql";
    private static final Set<String> RESERVED = Set.of("postgres", "template0", "template1");

    /** Throws {@link IllegalArgumentException} if a value cannot be used. */
    public DatabaseRequest {
        RoleRequest.checkName("name", Objects.requireNonNull(name, "name"));
        RoleRequest.checkName("owner", owner);
        RoleRequest.check(!RESERVED.contains(name), "name: the database " + name + " is reserved");
        RoleRequest.check(
                !(name.equals(FIRST_DATABASE) && Boolean.FALSE.equals(present)),
                "present: the database " + name + " cannot be dropped");
        extensions = extensions == null ? null : List.copyOf(extensions);
        RoleRequest.check(
                extensions == null || extensions.size() <= EXTENSIONS_MAX, "extensions: more than " + EXTENSIONS_MAX);
    }

    /** Whether the database must not exist. */
    public boolean isDropped() {
        return Boolean.FALSE.equals(present);
    }

    /**
     * The wanted state of an extension.
     *
     * @param present false if the extension must not exist; null means true
     * @param version null keeps the version; a new extension then gets its default
     * @param schema null keeps the schema; a new extension then goes into the one that it names, or into {@code public}
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Extension(
            String name,
            @Nullable Boolean present,
            @Nullable String version,
            @Nullable String schema) {
        /** Throws {@link IllegalArgumentException} if a value cannot be used. */
        public Extension {
            RoleRequest.checkName("extensions.name", Objects.requireNonNull(name, "extensions.name"));
            RoleRequest.checkName("extensions.version", version);
            RoleRequest.checkName("extensions.schema", schema);
        }

        /** Whether the extension must not exist. */
        public boolean isDropped() {
            return Boolean.FALSE.equals(present);
        }
    }
}
