package io.omnisql.operator.dependent.node;

import static io.omnisql.operator.dependent.node.PostgresContainer.mount;
import static io.omnisql.operator.dependent.node.PostgresContainer.readOnly;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.omnisql.operator.api.OmniSqlClusterSpec.Logging;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Ports;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.secret.AdminTokenSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.PeerSecret;
import java.util.ArrayList;
import java.util.List;

/** The container of the OmniSQL node. */
public final class NodeContainer {
    private static final String ANY_ADDRESS = "0.0.0.0";
    private static final String LOOPBACK = "127.0.0.1";

    private NodeContainer() {}

    /** The container for a node with this role. */
    public static Container desired(DesiredState desired, Role role) {
        var images = desired.spec().images();
        var stores = StoreAccess.of(desired, role);
        return probed(desired.encrypted())
                .withName("node")
                .withImage(desired.images().nodeFor(images))
                .withImagePullPolicy(images.pullPolicy().name())
                .withEnv(environment(desired))
                .addAllToEnv(stores.stream()
                        .flatMap(store -> store.environment().stream())
                        .toList())
                .withPorts(
                        port("sql", Ports.SQL),
                        port("http", Ports.HTTP),
                        port("peer", Ports.PEER),
                        port("admin", Ports.ADMIN))
                .withResources(
                        PostgresContainer.resources(desired.resources(role).node()))
                .withSecurityContext(PostgresContainer.restricted())
                .withVolumeMounts(mounts(desired))
                .addAllToVolumeMounts(stores.stream()
                        .flatMap(store -> store.mounts().stream())
                        .toList())
                .build();
    }

    private static List<VolumeMount> mounts(DesiredState desired) {
        var mounts = new ArrayList<>(List.of(
                mount(Names.VOLUME, "/var/lib/omnisql"),
                mount("run", "/run/omnisql"),
                mount("tmp", "/tmp"),
                readOnly("settings", "/etc/omnisql"),
                readOnly("app-password", "/etc/omnisql-secrets/app"),
                readOnly("admin-token", "/etc/omnisql-secrets/admin")));
        mounts.addAll(connectionMounts(desired));
        return mounts;
    }

    /** The mounts of {@link NodePod#connectionVolumes}. */
    public static List<VolumeMount> connectionMounts(DesiredState desired) {
        List<VolumeMount> mounts = new ArrayList<>();
        if (desired.encrypted()) {
            mounts.add(readOnly(NodePod.CERTIFICATE, NodeTls.FOLDER));
        } else {
            mounts.add(readOnly(NodePod.PEER_SECRET, PeerSecret.FOLDER));
        }
        if (desired.spec().tls().clientAuthoritySecretName() != null) {
            mounts.add(readOnly(NodePod.CLIENT_AUTHORITIES, NodeTls.CLIENTS_FOLDER));
        }
        return mounts;
    }

    private static List<EnvVar> environment(DesiredState desired) {
        var logging = desired.spec().logging();
        var environment = new ArrayList<>(List.of(
                new EnvVarBuilder()
                        .withName("POD_NAME")
                        .withNewValueFrom()
                        .withNewFieldRef("v1", "metadata.name")
                        .endValueFrom()
                        .build(),
                env("SMALLRYE_CONFIG_LOCATIONS", "/etc/omnisql/" + NodeConfigMap.FILE),
                env("OMNISQL_PEER_ADDRESS", desired.names().peerAddress("$(POD_NAME)")),
                env("OMNISQL_INSECURE", Boolean.toString(!desired.encrypted())),
                env("OMNISQL_SQL_HOST", ANY_ADDRESS),
                env("OMNISQL_HTTP_HOST", httpHost(desired)),
                env("OMNISQL_PEER_HOST", ANY_ADDRESS),
                env("OMNISQL_ADMIN_HOST", ANY_ADDRESS),
                env("OMNISQL_ADMIN_PORT", Integer.toString(Ports.ADMIN)),
                env("OMNISQL_ADMIN_TOKEN_FILE", "/etc/omnisql-secrets/admin/" + AdminTokenSecret.TOKEN),
                env("OMNISQL_BOOTSTRAP_PASSWORD_FILE", "/etc/omnisql-secrets/app/" + ConnectionSecret.PASSWORD),
                env("PGUSER", desired.spec().postgresql().owner()), // For psql in this container.
                env("OMNISQL_NODE_STOP_DELAY", "5s"),
                env("OMNISQL_LOGGING_JSON", Boolean.toString(logging.format() == Logging.Format.json)),
                env("QUARKUS_LOG_LEVEL", logging.level().name())));
        if (!logging.clientData()) { // Only then, so that a new operator replaces no pods for it.
            environment.add(env("OMNISQL_LOGGING_CLIENT_DATA", "false"));
        }
        if (Boolean.TRUE.equals(desired.spec().postgresql().allowUnlogged())) {
            environment.add(env("OMNISQL_POSTGRES_ALLOW_UNLOGGED", "true"));
        }
        if (!desired.encrypted()) {
            environment.add(env("OMNISQL_PEER_SECRET_FILE", PeerSecret.FOLDER + "/" + PeerSecret.SECRET));
        }
        return environment;
    }

    /** The address of the HTTP port. It checks no client certificates, so it stays in the pod if they are required. */
    public static String httpHost(DesiredState desired) {
        return desired.spec().tls().asksClients() ? LOOPBACK : ANY_ADDRESS;
    }

    /** An environment variable with a fixed value. */
    public static EnvVar env(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }

    /** A named TCP port. */
    public static ContainerPort port(String name, int port) {
        return new ContainerPortBuilder()
                .withName(name)
                .withContainerPort(port)
                .withProtocol("TCP")
                .build();
    }

    /** A container with probes of the port {@code admin}. */
    public static ContainerBuilder probed(boolean encrypted) {
        return new ContainerBuilder()
                .withStartupProbe(probe(encrypted, "live", 2, 3, 150))
                .withLivenessProbe(probe(encrypted, "live", 10, 5, 6))
                .withReadinessProbe(probe(encrypted, "ready", 2, 3, 2));
    }

    private static Probe probe(boolean encrypted, String kind, int periodSeconds, int timeoutSeconds, int failures) {
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath("/q/health/" + kind)
                .withNewPort("admin")
                // The kubelet does not verify the certificate.
                .withScheme(encrypted ? "HTTPS" : null)
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(timeoutSeconds)
                .withFailureThreshold(failures)
                .build();
    }
}
