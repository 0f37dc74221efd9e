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
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The desired state of a sharded database. The API server applies the defaults and bounds. */
@ValidationRule(
        value =
                "self.tls.mode != 'Insecure' && self.tls.clientAuth == 'None' && !has(self.tls.clientAuthoritySecretName)",
        message =
                "routers always encrypt and check no client certificates: tls.mode is Operator or Secret, and tls.clientAuth None")
@ValidationRule(
        value = "(self.tls.mode == 'Secret') == has(self.tls.secretName)",
        message = "tls.secretName is required with tls.mode Secret and not allowed with the other modes")
@ValidationRule(
        value = "self.tls.authorityDays >= 3 * self.tls.certificateDays",
        message = "tls.authorityDays must be at least three times tls.certificateDays")
@ValidationRule(
        value =
                "has(self.firstGroup) == has(oldSelf.firstGroup) && (!has(self.firstGroup) || self.firstGroup == oldSelf.firstGroup)",
        message = "firstGroup cannot be changed")
@ValidationRule(
        value = "!has(self.bootstrap) || !has(self.firstGroup)",
        message = "set either bootstrap or firstGroup: a restore creates all groups")
@ValidationRule(
        value = "!has(self.bootstrap) || has(oldSelf.bootstrap)",
        message = "bootstrap cannot be added: restore into a new database")
public record OmniSqlShardedDatabaseSpec(
        @SpecReplicas
        @Default("2")
        @Min(1)
        @Max(64)
        @JsonPropertyDescription(
                "Number of groups. New groups receive ranges. The groups with the highest numbers are emptied, and then deleted with their volumes.")
        int groups,

        @Size(min = 1, max = 63)
        @Pattern("^[a-z]([-a-z0-9]*[a-z0-9])?$")
        @JsonPropertyDescription(
                "An existing OmniSqlCluster that becomes group 1, with its data. It keeps its own spec, and needs the annotation omnisql.io/first-group-of with the name of this database.")
        @Nullable
        String firstGroup,

        @JsonInclude(JsonInclude.Include.NON_NULL)
        @JsonPropertyDescription("The data with which a new database begins. If missing: none.")
        @Nullable
        ShardedBootstrapSpec bootstrap,

        @Required
        @JsonPropertyDescription("The cluster of each group. The routers also use its images, podUser and scheduling.")
        GroupTemplate template,

        @Default("{}") @JsonPropertyDescription("The routers, to which clients connect. They keep no data.")
        Routers routers,

        @Default("{}") @JsonPropertyDescription("Splits and moves of ranges.")
        Rebalance rebalance,

        @Default("{}") @JsonPropertyDescription("The Service for clients, which has the name of the database.")
        Services.Client service,

        @Default("{}")
        @JsonPropertyDescription("The certificate of the routers. The operator issues those of the groups.")
        TlsSpec tls,

        @Default("{}") @JsonPropertyDescription("Network access to routers and groups.")
        Network networkPolicy,

        @JsonInclude(JsonInclude.Include.NON_NULL)
        @JsonPropertyDescription(
                "Labels and annotations for the Secret NAME-app alone, such as those of a tool that copies it.")
        @Nullable
        MetadataSpec appSecretMetadata) {

    /** The routers. */
    public record Routers(
            @Default("2") @Min(1) @Max(32) @JsonPropertyDescription("Number of routers.")
            int replicas,

            @Min(1)
            @Max(10_000)
            @JsonPropertyDescription("Maximum number of clients of each router; 500 if unset.")
            @Nullable
            Integer maxConnections,

            @Default("{}")
            @JsonPropertyDescription(
                    "Resource requests of the router (node) and of its PostgreSQL, which runs the statements across groups. The memory limit equals the request.")
            Resources resources) {}

    /** When ranges are split and moved. */
    public record Rebalance(
            @Default("true")
            @JsonPropertyDescription(
                    "Whether routers split and move ranges by themselves. They always empty a group that is removed.")
            boolean automatic,

            @Default("4Gi")
            @Size(max = 20)
            @ValidationRule(value = IS_SIZE, message = "rangeSize must be a quantity from 1Mi to 1Pi")
            @JsonPropertyDescription("A larger range is split.")
            String rangeSize,

            @Default("256Mi")
            @Size(max = 20)
            @ValidationRule(value = IS_SIZE, message = "imbalance must be a quantity from 1Mi to 1Pi")
            @JsonPropertyDescription("Ranges move when the sizes of two groups differ by this much.")
            String imbalance) {
        private static final String IS_SIZE =
                "isQuantity(self) && !quantity(self).isLessThan(quantity('1Mi')) && !quantity(self).isGreaterThan(quantity('1Pi'))";
    }

    /** Rules for network access, applied as NetworkPolicies. */
    public record Network(
            @Default("true")
            @JsonPropertyDescription(
                    "Whether NetworkPolicies admit only the clients below to the routers, and only the routers to the groups.")
            boolean enabled,

            @Default("[]")
            @Size(max = 32)
            @JsonPropertyDescription(
                    "Pods that may connect as clients. If empty: all pods in the namespace of the database.")
            List<NetworkAccess.Client> clients) {}
}
