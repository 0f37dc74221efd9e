package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** A schema that the operator creates, gives to another owner, or drops. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchemaSpec(
        @Required
        @Size(max = 63)
        @Pattern("^[a-z_][a-z0-9_-]*$")
        @ValidationRule(
                value = "!self.startsWith('pg_') && !self.startsWith('omnisql') && self != 'information_schema'",
                message = "the name of a schema must not be information_schema or begin with pg_ or omnisql")
        String name,

        @Size(max = 63)
        @Pattern("^[a-z_][a-z0-9_-]*$")
        @JsonPropertyDescription(
                "Role that owns the schema. If missing: the owner in the entry of its database, else the first role.")
        @Nullable
        String owner,

        @Default("present")
        @JsonPropertyDescription("present: the schema is created if necessary. absent: it is dropped if it is empty.")
        RoleSpec.Ensure ensure) {}
