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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user's containers, volumes and variables for the pods of nodes. The fields are a part of those in a pod's spec, with which a pod
 * still meets the restricted Pod Security Standard.
 */
public record PodAdditions(
        @Default("[]")
        @Size(max = 8)
        @JsonPropertyDescription("Further containers. They run as podUser, with a read-only root file system.")
        List<Sidecar> sidecars,

        @Default("[]") @Size(max = 16) @JsonPropertyDescription("Volumes for volumeMounts and for the sidecars.")
        List<Volume> volumes,

        @Default("[]")
        @Size(max = 16)
        @ValidationRule(
                value =
                        "self.all(m, m.mountPath.matches('^/(mnt|usr/share|usr/lib/postgresql/[0-9]+/share|etc/ssl)/[^/]') && !m.mountPath.contains('..'))",
                message =
                        "mountPath must be below /mnt, /usr/share, /usr/lib/postgresql/N/share or /etc/ssl, so that it hides no data of the node")
        @JsonPropertyDescription("Mounts for the containers node and postgres.")
        List<Mount> volumeMounts,

        @Default("[]")
        @Size(max = 32)
        @ValidationRule(
                value = "self.all(v, !v.name.matches('(?i)^(OMNISQL_|QUARKUS_|SMALLRYE_|PG|POD_NAME$)'))",
                message =
                        "POD_NAME and the variables that begin with OMNISQL_, QUARKUS_, SMALLRYE_ or PG belong to the operator")
        @JsonPropertyDescription("Environment variables for the containers node and postgres.")
        List<Variable> env) {
    private static final String NAME = "^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$";

    /** A container beside the node. */
    public record Sidecar(
            @Required @Pattern(NAME) String name,
            @Required @Pattern("^[!-~]{1,512}$") String image,
            @Default("[]") @Size(max = 64) List<String> command,
            @Default("[]") @Size(max = 64) List<String> args,
            @Default("[]") @Size(max = 32) List<Variable> env,
            @Default("[]") @Size(max = 8) List<Port> ports,
            @Default("[]") @Size(max = 16) List<Mount> volumeMounts,

            @Required @JsonPropertyDescription("Resource requests. The memory limit equals the request.")
            Requests resources) {}

    /** The resources of a sidecar. Rules for quantities would cost too much in a list, so they have patterns. */
    public record Requests(
            @Default("10m") @Pattern("^[0-9]{1,6}([.][0-9]{1,3}|m)?$")
            String cpu,

            @Required @Pattern("^[0-9]{1,6}([.][0-9]{1,3})?[MG]i?$")
            String memory) {}

    /** A TCP port of a sidecar. */
    @ValidationRule(
            value =
                    "!(self.name in ['sql', 'http', 'peer', 'admin', 'pooler', 'queries']) && !(self.containerPort in [5432, 7000, 8080, 9000])",
            message =
                    "the names sql, http, peer, admin, pooler and queries, and the ports 5432, 7000, 8080 and 9000, belong to the node")
    public record Port(
            @Required @Size(max = 15) String name,
            @Required @Min(1) @Max(65535) int containerPort) {}

    /** A mount of one of {@link #volumes}. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Mount(
            @Required @Pattern(NAME) String name,
            @Required @Size(max = 256) String mountPath,
            @Nullable String subPath,
            @Nullable Boolean readOnly) {}

    /** A volume with one source. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value =
                    "[has(self.configMap), has(self.secret), has(self.persistentVolumeClaim), has(self.emptyDir)].exists_one(set, set)",
            message = "set one of configMap, secret, persistentVolumeClaim and emptyDir")
    public record Volume(
            @Required @Pattern(NAME) String name,
            @Nullable ConfigMapSource configMap,
            @Nullable SecretSource secret,
            @Nullable ClaimSource persistentVolumeClaim,
            @Nullable EmptyDirSource emptyDir) {}

    /** The keys of a ConfigMap as files. */
    public record ConfigMapSource(@Required String name) {}

    /** The keys of a Secret as files. */
    public record SecretSource(@Required String secretName) {}

    /** An existing volume claim, which all pods share. */
    public record ClaimSource(@Required String claimName) {}

    /** A folder that ends with its pod. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record EmptyDirSource(
            @Size(max = 20)
            @ValidationRule(value = "isQuantity(self)", message = "sizeLimit must be a quantity such as 64Mi")
            @Nullable
            String sizeLimit) {}

    /** An environment variable. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Variable(
            @Required @Size(max = 128) @Pattern("^[A-Za-z_][A-Za-z0-9_]*$")
            String name,

            @Nullable String value,
            @Nullable ValueSource valueFrom) {}

    /** The source of a variable's value. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ValueSource(
            @Nullable KeyReference secretKeyRef,
            @Nullable KeyReference configMapKeyRef,
            @Nullable FieldReference fieldRef) {}

    /** A key of a Secret or ConfigMap. */
    public record KeyReference(
            @Required String name, @Required String key) {}

    /** A field of the pod. */
    public record FieldReference(
            @Default("v1") String apiVersion, @Required String fieldPath) {}
}
