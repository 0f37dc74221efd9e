package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.omnisql.operator.api.OmniSqlClusterSpec.Images;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Role;
import io.omnisql.operator.dependent.secret.ConnectionSecret;

/** The PostgreSQL container. It is a native sidecar (an init container that keeps running), so it stops after the node. */
public final class PostgresContainer {
    private PostgresContainer() {}

    static Container desired(DesiredState desired, Role role) {
        return of(
                        desired.postgresImage(),
                        desired.spec().images(),
                        desired.resources(role).postgres())
                .build();
    }

    /** The parts of the container that nodes and routers share. */
    public static ContainerBuilder of(String image, Images images, Resources.Container resources) {
        return ofImage(image, images, "postgres")
                .withRestartPolicy("Always")
                // For people who run psql here. They are superusers, so their sessions are read-only by default.
                .withEnv(
                        NodeContainer.env("PGHOST", "/run/omnisql/socket"),
                        NodeContainer.env("PGUSER", "omnisql_system"),
                        NodeContainer.env("PGDATABASE", ConnectionSecret.DATABASE),
                        NodeContainer.env("PGOPTIONS", "-c default_transaction_read_only=on"))
                .withNewStartupProbe()
                .withNewExec()
                .withCommand("test", "-s", "/run/omnisql/control/state")
                .endExec()
                .withPeriodSeconds(1)
                .withFailureThreshold(300)
                .endStartupProbe()
                .withResources(resources(resources))
                .withVolumeMounts(
                        mount(Names.VOLUME, "/var/lib/omnisql"),
                        mount("run", "/run/omnisql"),
                        mount("tmp", "/tmp"),
                        mount("shm", "/dev/shm"));
    }

    /**
     * The memory limit equals the request. The CPU has no limit, because the other nodes could take a throttled voter for a failed one.
     */
    public static ResourceRequirements resources(Resources.Container wanted) {
        return new ResourceRequirementsBuilder()
                .addToRequests("cpu", new Quantity(wanted.cpu()))
                .addToRequests("memory", new Quantity(wanted.memory()))
                .addToLimits("memory", new Quantity(wanted.memory()))
                .build();
    }

    /** A container without privileges that runs a program of the PostgreSQL image. */
    public static ContainerBuilder ofImage(DesiredState desired, String name) {
        return ofImage(desired.postgresImage(), desired.spec().images(), name);
    }

    static ContainerBuilder ofImage(String image, Images images, String name) {
        return new ContainerBuilder()
                .withName(name)
                .withImage(image)
                .withImagePullPolicy(images.pullPolicy().name())
                .withSecurityContext(restricted());
    }

    /** A native sidecar that runs the script {@code omnisql-NAME} of the PostgreSQL image. */
    static ContainerBuilder sidecar(DesiredState desired, String name, int memoryMib) {
        return ofImage(desired, name)
                .withCommand("/usr/local/bin/omnisql-" + name)
                .withRestartPolicy("Always")
                .withResources(resources(new Resources.Container("10m", memoryMib + "Mi")));
    }

    /** No capabilities, no escalation of privileges, and a read-only root file system. */
    public static SecurityContext restricted() {
        return new SecurityContextBuilder()
                .withAllowPrivilegeEscalation(false)
                .withReadOnlyRootFilesystem(true)
                .withNewCapabilities()
                .withDrop("ALL")
                .endCapabilities()
                .build();
    }

    /** A writable mount. */
    public static VolumeMount mount(String volume, String path) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path).build();
    }

    /** A read-only mount. */
    public static VolumeMount readOnly(String volume, String path) {
        return new VolumeMountBuilder()
                .withName(volume)
                .withMountPath(path)
                .withReadOnly(true)
                .build();
    }
}
