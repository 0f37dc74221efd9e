package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/** The superuser {@code postgres}, which exists only on request. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SuperuserSpec(
        @Default("false")
        @JsonPropertyDescription(
                "Whether clients can log in as the superuser postgres. A superuser can read and destroy all data of the pod.")
        boolean enabled,

        @Size(max = 253)
        @JsonPropertyDescription(
                "Name of the Secret with its password in the key password. If missing: the operator generates the Secret NAME-superuser.")
        @Nullable
        String passwordSecretName) {}
