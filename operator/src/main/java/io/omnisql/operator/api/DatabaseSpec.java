package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A database that the operator creates, changes or drops, with its schemas and extensions. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "self.name != 'omnisql' || self.ensure == 'present'",
        message = "the database omnisql cannot be dropped")
public record DatabaseSpec(
        @Required
        @Size(max = 63)
        @Pattern("^[a-z_][a-z0-9_-]*$")
        @ValidationRule(
                value = "!(self in ['postgres', 'template0', 'template1'])",
                message = "the name of a database must not be postgres, template0 or template1")
        String name,

        @Size(max = 63)
        @Pattern("^[a-z_][a-z0-9_-]*$")
        @JsonPropertyDescription(
                "Role that owns the database. If missing: a new database belongs to the first role, and an existing one keeps its owner.")
        @Nullable
        String owner,

        @Default("present")
        @JsonPropertyDescription(
                "present: the database is created if necessary. absent: it is dropped with all its data, once it has no sessions.")
        RoleSpec.Ensure ensure,

        @Default("[]")
        @Size(max = 50)
        @JsonPropertyDescription("Schemas and their owners. Schemas that are not in this list stay as they are.")
        List<SchemaSpec> schemas,

        @Default("[]")
        @Size(max = 50)
        @JsonPropertyDescription(
                "Extensions, each after those that it requires. Extensions that are not in this list stay as they are.")
        List<Extension> extensions) {

    /** An extension in a database. Its files must be in the PostgreSQL image. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Extension(
            @Required @Size(max = 63) @Pattern("^[a-zA-Z0-9_][a-zA-Z0-9_-]*$")
            String name,

            @Default("present")
            @JsonPropertyDescription(
                    "present: the extension is created if necessary. absent: it is dropped if nothing depends on it.")
            RoleSpec.Ensure ensure,

            @Size(max = 63)
            @Pattern("^[a-zA-Z0-9][a-zA-Z0-9._-]*$")
            @JsonPropertyDescription(
                    "Version to create or update to. If missing: the image's default at creation, and no updates.")
            @Nullable
            String version,

            @Size(max = 63)
            @Pattern("^[a-z_][a-z0-9_-]*$")
            @JsonPropertyDescription("Schema of the extension's objects. It must exist. If missing: public.")
            @Nullable
            String schema) {}
}
