package io.omnisql.operator.dependent.sharding;

import static io.omnisql.operator.dependent.node.PostgresContainer.mount;
import static io.omnisql.operator.dependent.node.PostgresContainer.readOnly;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.node.NodeContainer;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.NodeTls;
import io.omnisql.operator.dependent.node.PodPlacement;
import io.omnisql.operator.dependent.node.PostgresContainer;
import io.omnisql.operator.dependent.node.RouterSecretMount;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.RouterSecret;
import java.util.List;

/** The Deployment of the routers. Each has a PostgreSQL in a sidecar, as a node has, but its files end with the pod. */
final class RouterDeployment {
    /** A pod that ends gets new connections until it has left the Service. */
    private static final long STOP_DELAY_SECONDS = 5;

    /** The schema, and the temporary files of queries. Kubernetes evicts a router that needs more. */
    private static final String FILES_MAX = "16Gi";

    private RouterDeployment() {}

    static Deployment desired(DesiredRouters desired) {
        var names = desired.names();
        return new DeploymentBuilder()
                .withMetadata(desired.owned(names.routers()))
                .withNewSpec()
                .withReplicas(desired.spec().routers().replicas())
                .withNewStrategy()
                .withType("RollingUpdate")
                .withNewRollingUpdate()
                .withMaxSurge(new IntOrString(1))
                .withMaxUnavailable(new IntOrString(0))
                .endRollingUpdate()
                .endStrategy()
                .withNewSelector()
                .withMatchLabels(names.selector())
                .endSelector()
                .withNewTemplate()
                .withNewMetadataLike(
                        Metadata.ofPod(names.labels(), desired.template().podMetadata()))
                .addToAnnotations(NodePod.SETTINGS_DIGEST, RouterConfigMap.digest(desired))
                .addToAnnotations(RouterSecret.DIGEST, RouterSecret.digest(desired))
                .endMetadata()
                .withSpec(pod(desired))
                .endTemplate()
                .endSpec()
                .build();
    }

    private static PodSpec pod(DesiredRouters desired) {
        var names = desired.names();
        var template = desired.template();
        var scheduling = template.scheduling();
        return NodePod.unprivileged(scheduling, template.images(), template.podUser())
                .withAffinity(PodPlacement.apart(scheduling, names.selector()))
                .withTopologySpreadConstraints(PodPlacement.spread(scheduling, names.selector()))
                .withInitContainers(postgres(desired))
                .withContainers(router(desired))
                .withVolumes(NodePod.commonVolumes(
                        names.routers(), desired.spec().routers().resources()))
                .addToVolumes(
                        NodePod.folder(Names.VOLUME, null, FILES_MAX),
                        RouterSecretMount.volume(names),
                        NodePod.secret(
                                NodePod.CERTIFICATE,
                                names.shared().certificate(),
                                CertificateSecret.CERTIFICATE,
                                CertificateSecret.KEY))
                .build();
    }

    private static Container postgres(DesiredRouters desired) {
        var template = desired.template();
        return PostgresContainer.of(
                        desired.images().postgresFor(template.images(), template.postgresql()),
                        template.images(),
                        desired.spec().routers().resources().postgres())
                .addToEnv(NodeContainer.env("OMNISQL_POSTGRES_FOLDER", RouterConfigMap.DATA + "/router-postgresql"))
                .build();
    }

    /** It is not in the ConfigMap, because the pods of the old version go on serving, and may restart, until the groups are upgraded. */
    private static List<EnvVar> version(DesiredRouters desired) {
        PostgresVersion version = desired.template().postgresql().majorVersion();
        return version == PostgresVersion.DEFAULT
                ? List.of()
                : List.of(NodeContainer.env("OMNISQL_ROUTER_POSTGRES_VERSION", version.toString()));
    }

    private static Container router(DesiredRouters desired) {
        var images = desired.template().images();
        return NodeContainer.probed(false)
                .withName("router")
                .withImage(desired.images().nodeFor(images))
                .withImagePullPolicy(images.pullPolicy().name())
                .withCommand("/usr/local/bin/omnisql-router", RouterConfigMap.FOLDER + "/" + RouterConfigMap.FILE)
                .withEnv(version(desired))
                .withPorts(NodeContainer.port("sql", Ports.SQL), NodeContainer.port("admin", Ports.ADMIN))
                .withNewLifecycle()
                .withNewPreStop()
                .withNewSleep(STOP_DELAY_SECONDS)
                .endPreStop()
                .endLifecycle()
                .withResources(PostgresContainer.resources(
                        desired.spec().routers().resources().node()))
                .withSecurityContext(PostgresContainer.restricted())
                .withVolumeMounts(
                        mount(Names.VOLUME, "/var/lib/omnisql"),
                        mount("run", "/run/omnisql"),
                        mount("tmp", "/tmp"),
                        readOnly("settings", RouterConfigMap.FOLDER),
                        readOnly(NodePod.CERTIFICATE, NodeTls.FOLDER),
                        RouterSecretMount.mount())
                .build();
    }
}
