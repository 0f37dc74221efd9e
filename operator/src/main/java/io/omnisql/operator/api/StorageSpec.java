package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** The volume of each node. The rules about changes are on the resources, because they depend on the status. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StorageSpec(
        @Required
        @ValidationRule(
                value = "type(self) == string && isQuantity(self) && quantity(self).isGreaterThan(quantity('255Mi'))",
                message = "size must be a quantity of at least 256Mi with a unit, such as 10Gi")
        @JsonPropertyDescription("Size of each volume. It can grow if the storage class allows it.")
        String size,

        @JsonPropertyDescription(
                "Storage class of the volumes. If missing: the default class. It can be changed until the nodes have created the cluster.")
        @Nullable
        String storageClassName,

        @Default("{}")
        @JsonPropertyDescription("Whether volumes are kept or deleted when the cluster no longer needs them.")
        Retention retention,

        @JsonPropertyDescription("Enlarges all volumes before one is full. If missing: they grow only with size.")
        @Nullable
        AutoGrow autoGrow,

        @JsonPropertyDescription(
                "Labels and annotations for the volume claims, and for the Secrets that are kept with them. No pod restarts for a change.")
        @Nullable
        MetadataSpec claimMetadata) {

    /** This storage with another retention. */
    StorageSpec withRetention(Retention other) {
        return new StorageSpec(size, storageClassName, other, autoGrow, claimMetadata);
    }

    /** When and how far volumes grow without a change of the spec. */
    public record AutoGrow(
            @Required
            @Size(max = 20)
            @ValidationRule(
                    value =
                            "isQuantity(self) && quantity(self).isGreaterThan(quantity('255Mi')) && !quantity(self).isGreaterThan(quantity('1Pi'))",
                    message = "limit must be a quantity from 256Mi to 1Pi")
            @JsonPropertyDescription("No volume grows beyond this size by itself.")
            String limit,

            @Default("50")
            @Min(1)
            @Max(95)
            @JsonPropertyDescription(
                    "The volumes grow when this much of a member's volume is in use. Above 50, a snapshot may not fit.")
            int thresholdPercent,

            @Default("25")
            @Min(10)
            @Max(400)
            @JsonPropertyDescription("How much they grow at a time. The new size is rounded up to whole GiB.")
            int stepPercent) {}

    /** When volumes are deleted. */
    public record Retention(
            @Default("Retain")
            @JsonPropertyDescription(
                    "After the deletion of the cluster. The Secrets NAME-app and NAME-ca are kept or deleted with the volumes.")
            Policy whenDeleted,

            @Default("Delete")
            @JsonPropertyDescription("After a member has left the cluster. The other members have the same data.")
            Policy whenScaled) {
        /** Whether a volume is kept or deleted. */
        public enum Policy {
            /** The volume is kept. */
            Retain,
            /** The volume is deleted. */
            Delete
        }
    }
}
