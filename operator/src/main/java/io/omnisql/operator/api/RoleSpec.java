package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A database role that the operator creates, changes or drops. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RoleSpec(
        @Required
        @Size(max = 63)
        @Pattern("^[a-z_][a-z0-9_-]*$")
        @ValidationRule(
                value =
                        "!(self in ['omnisql', 'omnisql_system', 'omnisql_replay', 'omnisql_metrics', 'public', 'none']) && !self.startsWith('pg_')",
                message = "the name of a role must not be one of OmniSQL's or PostgreSQL's own roles")
        String name,

        @Default("present")
        @JsonPropertyDescription(
                "present: the role is created if necessary. absent: it is dropped. A role that you remove from the list stays as it is.")
        Ensure ensure,

        @Size(min = 1, max = 253)
        @JsonPropertyDescription(
                "Name of the Secret with the role's password in the key password. The key username is optional and must be the name of the role.")
        @Nullable
        String passwordSecretName,

        @Default("true") @JsonPropertyDescription("Whether clients can log in as this role.")
        boolean login,

        @Default("-1")
        @Min(-1)
        @JsonPropertyDescription("Maximum number of the role's sessions on each node; -1: no limit.")
        int connectionLimit,

        @JsonPropertyDescription("Whether the role can create databases. If missing: it stays as it is.") @Nullable
        Boolean createdb,

        @JsonPropertyDescription(
                "Whether the role can open replication connections, as subscribers do. If missing: it stays as it is.")
        @Nullable
        Boolean replication,

        @Size(max = 32)
        @ValidationRule(
                value =
                        "self.all(r, !(r in ['pg_read_server_files', 'pg_write_server_files', 'pg_execute_server_program', 'pg_database_owner']))",
                message =
                        "memberOf must not name pg_read_server_files, pg_write_server_files, pg_execute_server_program or pg_database_owner")
        @JsonPropertyDescription(
                "All roles that this role is a member of: predefined ones such as pg_monitor, or those earlier in the list. If missing: memberships stay as they are.")
        @Nullable
        List<String> memberOf) {
    /** Whether a role, schema, database or extension must exist; the names are those of CloudNativePG. */
    public enum Ensure {
        /** It is created if it does not exist. */
        present,
        /** It is dropped if it exists. */
        absent
    }
}
