package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Scheduling rules for pods. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SchedulingSpec(
        @Default("{}")
        @ValidationRule(value = MetadataSpec.HAS_VALID_KEYS, message = MetadataSpec.INVALID_KEY)
        @JsonPropertyDescription("Labels that a machine must have.")
        Map<String, String> nodeSelector,

        @Default("[]") @Size(max = 32) @JsonPropertyDescription("Tolerations of the pods.")
        List<Toleration> tolerations,

        @JsonPropertyDescription("Priority class of the pods.") @Nullable
        String priorityClassName,

        @Default("preferred")
        @JsonPropertyDescription(
                "required: two nodes never share a topology domain. preferred: they share one only if no other is free.")
        AntiAffinity antiAffinity,

        @Default("kubernetes.io/hostname")
        @Pattern("^[-A-Za-z0-9._/]{1,317}$")
        @JsonPropertyDescription(
                "Label of machines that defines the topology domain, for example topology.kubernetes.io/zone.")
        String topologyKey,

        @Default("true") @JsonPropertyDescription("Whether pods are spread evenly over zones if possible.")
        boolean spread) {

    /** Whether anti-affinity is a requirement or a preference. */
    public enum AntiAffinity {
        /** A pod stays pending if no domain is free. */
        required,
        /** Pods share a domain if no other is free. */
        preferred
    }

    /** A toleration, as in a pod's spec. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Toleration(
            @Nullable String key,
            @Nullable String operator,
            @Nullable String value,
            @Nullable String effect,
            @Nullable Long tolerationSeconds) {}
}
