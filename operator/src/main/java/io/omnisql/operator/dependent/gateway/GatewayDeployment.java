package io.omnisql.operator.dependent.gateway;

import static io.omnisql.operator.dependent.node.NodeContainer.env;
import static io.omnisql.operator.dependent.node.NodeContainer.port;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.omnisql.operator.api.GatewaySpec;
import io.omnisql.operator.api.OmniSqlClusterSpec.Logging;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.DesiredState.Gateways;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.node.NodeConfigMap;
import io.omnisql.operator.dependent.node.NodeContainer;
import io.omnisql.operator.dependent.node.NodePod;
import io.omnisql.operator.dependent.node.PodPlacement;
import io.omnisql.operator.dependent.node.PostgresContainer;
import io.omnisql.operator.dependent.secret.PeerSecret;
import java.util.ArrayList;
import java.util.List;

/** The Deployment of the gateways. Its pod template must not depend on the number, the image or the parameters of the members. */
final class GatewayDeployment {
    /** A pod that ends gets new connections until it has left the Service. */
    private static final long STOP_DELAY_SECONDS = 5;

    /** After its timeout a gateway ends its sessions within 20 s, and needs up to 10 s more. */
    private static final long LAST_SESSIONS_SECONDS = 35;

    private static final String ANY_ADDRESS = "0.0.0.0";
    private static final String SETTINGS_FOLDER = "/etc/omnisql";

    private GatewayDeployment() {}

    /** A change of the settings' digest replaces the pods. */
    static Deployment desired(DesiredState desired, GatewaySpec spec, Gateways gateways, String digest) {
        var names = desired.names();
        return new DeploymentBuilder()
                .withMetadata(desired.ofGateways())
                .withNewSpec()
                .withReplicas(gateways.pods())
                .withNewStrategy()
                .withType("RollingUpdate")
                .withNewRollingUpdate()
                .withMaxSurge(new IntOrString(1))
                .withMaxUnavailable(new IntOrString(0))
                .endRollingUpdate()
                .endStrategy()
                .withNewSelector()
                .withMatchLabels(names.gatewaySelector())
                .endSelector()
                .withNewTemplate()
                .withNewMetadataLike(
                        Metadata.ofPod(names.gatewayLabels(), desired.spec().podMetadata()))
                .addToAnnotations(NodePod.SETTINGS_DIGEST, digest)
                .endMetadata()
                .withSpec(pod(desired, spec, gateways.image()))
                .endTemplate()
                .endSpec()
                .build();
    }

    private static PodSpec pod(DesiredState desired, GatewaySpec spec, String image) {
        var names = desired.names();
        var scheduling = desired.spec().scheduling();
        return NodePod.unprivileged(desired)
                .withTerminationGracePeriodSeconds(
                        STOP_DELAY_SECONDS + spec.stopTimeoutSeconds() + LAST_SESSIONS_SECONDS)
                .withAffinity(PodPlacement.apart(scheduling, names.gatewaySelector()))
                .withTopologySpreadConstraints(PodPlacement.spread(scheduling, names.gatewaySelector()))
                .withContainers(container(desired, spec, image))
                .withVolumes(NodePod.folder("tmp", null, "64Mi"), NodePod.settings(names.gateways()))
                .addAllToVolumes(NodePod.connectionVolumes(desired))
                .build();
    }

    private static Container container(DesiredState desired, GatewaySpec spec, String image) {
        return NodeContainer.probed(desired.encrypted())
                .withName("gateway")
                .withImage(image)
                .withImagePullPolicy(desired.spec().images().pullPolicy().name())
                .withEnv(environment(desired, spec))
                .withPorts(port("sql", Ports.SQL), port("http", Ports.HTTP), port("admin", Ports.ADMIN))
                .withResources(PostgresContainer.resources(spec.resources()))
                .withSecurityContext(PostgresContainer.restricted())
                .withVolumeMounts(
                        PostgresContainer.mount("tmp", "/tmp"), PostgresContainer.readOnly("settings", SETTINGS_FOLDER))
                .addAllToVolumeMounts(NodeContainer.connectionMounts(desired))
                .build();
    }

    private static List<EnvVar> environment(DesiredState desired, GatewaySpec spec) {
        var logging = desired.spec().logging();
        var environment = new ArrayList<>(List.of(
                env("SMALLRYE_CONFIG_LOCATIONS", SETTINGS_FOLDER + "/" + NodeConfigMap.FILE),
                env("OMNISQL_GATEWAY_STOP_TIMEOUT", spec.stopTimeoutSeconds() + "s"),
                env("OMNISQL_NODE_STOP_DELAY", STOP_DELAY_SECONDS + "s"),
                env("OMNISQL_INSECURE", Boolean.toString(!desired.encrypted())),
                env("OMNISQL_SQL_HOST", ANY_ADDRESS),
                env("OMNISQL_HTTP_HOST", NodeContainer.httpHost(desired)),
                env("OMNISQL_ADMIN_HOST", ANY_ADDRESS),
                env("OMNISQL_ADMIN_PORT", Integer.toString(Ports.ADMIN)),
                env("OMNISQL_LOGGING_JSON", Boolean.toString(logging.format() == Logging.Format.json)),
                env("QUARKUS_LOG_LEVEL", logging.level().name())));
        if (!desired.encrypted()) {
            environment.add(env("OMNISQL_PEER_SECRET_FILE", PeerSecret.FOLDER + "/" + PeerSecret.SECRET));
        }
        return environment;
    }
}
