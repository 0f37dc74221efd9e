package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/**
 * A user's order to continue with one surviving member after a permanent loss of the quorum. The operator carries it out, or refuses
 * it, once.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ForceNewCluster(
        @Required
        @Pattern("^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$")
        @JsonPropertyDescription(
                "Value of status.clusterUid. It confirms that writes that only the lost members had are lost, and that the volumes of all other members are deleted.")
        String acknowledgeDataLoss,

        @Min(0)
        @Max(99)
        @JsonPropertyDescription(
                "Ordinal of the pod whose member continues. If missing: the answering member with a usable PostgreSQL and the most log entries.")
        @Nullable
        Integer ordinal) {}
