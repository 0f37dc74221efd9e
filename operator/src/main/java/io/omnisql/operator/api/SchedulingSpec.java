package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.NodeAffinity;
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
        boolean spread,

        @JsonPropertyDescription("Node affinity, as in a pod's spec.") @Nullable
        NodeAffinity nodeAffinity,

        @Default("[]")
        @Size(max = 8)
        @JsonPropertyDescription(
                "As in a pod's spec, without a selector: members, read replicas and routers are spread separately.")
        List<SpreadConstraint> topologySpreadConstraints) {

    /** A topology spread constraint, as in a pod's spec. The operator adds the selector. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record SpreadConstraint(
            @Required @Size(min = 1, max = 317) String topologyKey,
            @Default("1") @Min(1) @Max(100) int maxSkew,

            @Default("DoNotSchedule") @Pattern("^(DoNotSchedule|ScheduleAnyway)$")
            String whenUnsatisfiable,

            @Min(1) @Max(100) @Nullable Integer minDomains,
            @Pattern("^(Honor|Ignore)$") @Nullable String nodeAffinityPolicy,
            @Pattern("^(Honor|Ignore)$") @Nullable String nodeTaintsPolicy) {}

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
