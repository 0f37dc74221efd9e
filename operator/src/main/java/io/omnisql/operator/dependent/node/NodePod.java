package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.omnisql.operator.api.OmniSqlClusterSpec.Images;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import io.omnisql.operator.api.PodUser;
import io.omnisql.operator.api.SchedulingSpec;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.desired.SettingsText;
import io.omnisql.operator.dependent.secret.AdminTokenSecret;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.PeerSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pod of a node. PostgreSQL runs in a sidecar, which starts before the node and stops after it. The pod conforms to the restricted
 * Pod Security Standard.
 */
public final class NodePod {
    /** Name of the volume with the certificate. */
    public static final String CERTIFICATE = "certificate";

    /** Name of the volume with the secret by which nodes authenticate each other. */
    static final String PEER_SECRET = "peer-secret";

    /** Name of the volume with the authorities that issue client certificates. */
    static final String CLIENT_AUTHORITIES = "client-authorities";

    /** Annotation with the digest of the settings that a pod reads only at its start. */
    public static final String SETTINGS_DIGEST = "omnisql.io/settings";

    private static final long GRACE_SECONDS = 120L;

    private NodePod() {}

    /** The pod template of a member. */
    public static PodTemplateSpec template(DesiredState desired) {
        var metadata = new PodTemplateSpecBuilder(template(desired, Role.MEMBER, NodeConfigMap.digest(desired)))
                .editMetadata()
                .addToAnnotations(NodeStatefulSet.INITIAL_MEMBERS, Integer.toString(desired.initialMembers()));
        StoreAccess.of(desired, Role.MEMBER).forEach(store -> metadata.addToLabels(store.podLabels()));
        var identity = NodeServiceAccount.annotations(desired);
        if (!identity.isEmpty()) { // Most platforms give a pod its identity when it is created.
            metadata.addToAnnotations("omnisql.io/service-account", SettingsText.digest(identity));
        }
        return metadata.endMetadata().build();
    }

    /** The pod template of a node of this role. A change of the settings digest causes the pod to be recreated. */
    static PodTemplateSpec template(DesiredState desired, Role role, String digest) {
        var template = new PodTemplateSpecBuilder()
                .withNewMetadataLike(Metadata.ofPod(
                        desired.names().labels(role), desired.spec().podMetadata()))
                .addToAnnotations(SETTINGS_DIGEST, digest)
                .endMetadata()
                .withSpec(AddedParts.in(spec(desired, role), desired.spec()))
                .build();
        return RouterSecretMount.admittingRouters(template, desired);
    }

    private static PodSpec spec(DesiredState desired, Role role) {
        var scheduling = desired.spec().scheduling();
        return unprivileged(desired)
                .withServiceAccountName(desired.names().cluster())
                .withTerminationGracePeriodSeconds(GRACE_SECONDS)
                .withAffinity(PodPlacement.affinity(desired, role))
                .withTopologySpreadConstraints(
                        PodPlacement.spread(scheduling, desired.names().selector(role)))
                .withInitContainers(initContainers(desired, role))
                .withContainers(NodeContainer.desired(desired, role))
                .withVolumes(volumes(desired, role))
                .build();
    }

    /** A pod without privileges and without containers, for the machines of the cluster. */
    public static PodSpecBuilder unprivileged(DesiredState desired) {
        var spec = desired.spec();
        return unprivileged(spec.scheduling(), spec.images(), spec.podUser());
    }

    /** A pod without root and without a token for the Kubernetes API. */
    public static PodSpecBuilder unprivileged(SchedulingSpec scheduling, Images images, PodUser user) {
        var secret = images.pullSecret();
        return new PodSpecBuilder()
                .withAutomountServiceAccountToken(false)
                // Kubernetes would name variables after Services, and the node would read OMNISQL_… as settings.
                .withEnableServiceLinks(false)
                .withPriorityClassName(scheduling.priorityClassName())
                .withImagePullSecrets(secret == null ? List.of() : List.of(new LocalObjectReference(secret)))
                .withNodeSelector(scheduling.nodeSelector().isEmpty() ? null : scheduling.nodeSelector())
                .withAffinity(PodPlacement.toMachines(scheduling))
                .withTolerations(PodPlacement.tolerations(scheduling))
                .withSecurityContext(securityContext(user));
    }

    /** All containers have one user and group, which is also that of the volume, because they share the data directory. */
    private static PodSecurityContext securityContext(PodUser user) {
        Long id = user.assignedByPlatform() ? null : user.id();
        return new PodSecurityContextBuilder()
                .withRunAsNonRoot(true)
                .withRunAsUser(id)
                .withRunAsGroup(id)
                .withFsGroup(id)
                .withFsGroupChangePolicy("OnRootMismatch")
                .withNewSeccompProfile()
                .withType("RuntimeDefault")
                .endSeccompProfile()
                .build();
    }

    private static List<Container> initContainers(DesiredState desired, Role role) {
        List<Container> containers = new ArrayList<>();
        if (role == Role.MEMBER) {
            containers.add(FenceContainer.desired(desired));
        }
        containers.add(PostgresContainer.desired(desired, role));
        if (desired.pooled()) {
            containers.addAll(PoolerContainers.desired(desired));
        }
        if (desired.hasQueries()) {
            containers.add(QueryExporter.container(desired));
        }
        return containers;
    }

    private static List<Volume> volumes(DesiredState desired, Role role) {
        var names = desired.names();
        var volumes = new ArrayList<>(commonVolumes(names.settings(role), desired.resources(role)));
        volumes.add(secret("app-password", names.connection(), ConnectionSecret.PASSWORD));
        volumes.add(secret("admin-token", names.adminToken(), AdminTokenSecret.TOKEN));
        volumes.addAll(connectionVolumes(desired));
        if (desired.pooled()) {
            volumes.add(folder(PoolerContainers.NAME, "Memory", "16Mi"));
        }
        if (desired.hasQueries()) {
            volumes.add(QueryExporter.volume(desired));
        }
        StoreAccess.of(desired, role).forEach(store -> volumes.addAll(store.volumes()));
        return volumes;
    }

    /** The Secrets with which a node or gateway authenticates itself, its peers and its clients. */
    public static List<Volume> connectionVolumes(DesiredState desired) {
        var names = desired.names();
        List<Volume> volumes = new ArrayList<>();
        if (desired.encrypted()) {
            volumes.add(secret(
                    CERTIFICATE,
                    names.certificate(),
                    CertificateSecret.CERTIFICATE,
                    CertificateSecret.KEY,
                    CertificateSecret.AUTHORITIES));
        } else {
            volumes.add(secret(PEER_SECRET, names.peerSecret(), PeerSecret.SECRET));
        }
        var clients = desired.spec().tls().clientAuthoritySecretName();
        if (clients != null) {
            volumes.add(secret(CLIENT_AUTHORITIES, clients, CertificateSecret.AUTHORITIES));
        }
        return volumes;
    }

    /** The volumes of every pod with PostgreSQL: temporary folders, and the ConfigMap with this name. */
    public static List<Volume> commonVolumes(String settings, Resources resources) {
        return List.of(
                folder("run", null, "16Mi"),
                folder("tmp", null, "64Mi"),
                folder(
                        "shm",
                        "Memory",
                        SizedParameters.sharedMemory(resources.postgres().memory())),
                settings(settings));
    }

    /** The volume {@code settings}, with the ConfigMap of this name. */
    public static Volume settings(String configMap) {
        return new VolumeBuilder()
                .withName("settings")
                .withNewConfigMap()
                .withName(configMap)
                .withDefaultMode(0444)
                .endConfigMap()
                .build();
    }

    /** An empty folder with a size limit. */
    public static Volume folder(String name, @Nullable String medium, String limit) {
        return new VolumeBuilder()
                .withName(name)
                .withNewEmptyDir()
                .withMedium(medium)
                .withSizeLimit(new Quantity(limit))
                .endEmptyDir()
                .build();
    }

    /** A volume with these keys of the Secret, or with all of them if none is named. */
    public static Volume secret(String name, String secret, String... keys) {
        return new VolumeBuilder()
                .withName(name)
                .withNewSecret()
                .withSecretName(secret)
                .withDefaultMode(0440)
                .withItems(Stream.of(keys)
                        .map(key -> new KeyToPath(key, null, key))
                        .toList())
                .endSecret()
                .build();
    }
}
