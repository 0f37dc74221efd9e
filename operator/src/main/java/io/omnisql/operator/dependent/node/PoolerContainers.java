package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Container;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Ports;
import java.util.List;

/**
 * PgBouncer, and the container that copies the password verifiers of the roles for it. They are separate, because PgBouncer accepts
 * connections from the network and must not reach the private socket or the files of PostgreSQL.
 */
public final class PoolerContainers {
    /** Name of PgBouncer's container, of its port, and of the volume that both containers share. */
    public static final String NAME = "pooler";

    private static final String FOLDER = "/run/omnisql-pooler";
    private static final int BASE_MIB = 64;

    /** A connection with TLS needs buffers of about 50 KiB. The script omnisql-pooler limits the process to 16 MiB less. */
    private static final int CLIENTS_PER_MIB = 16;

    private PoolerContainers() {}

    static List<Container> desired(DesiredState desired) {
        var spec = desired.spec().pooler();
        var roles = PostgresContainer.sidecar(desired, "pooler-roles", BASE_MIB)
                .withVolumeMounts(
                        PostgresContainer.readOnly("run", "/run/omnisql"), PostgresContainer.mount(NAME, FOLDER));
        var pooler = PostgresContainer.sidecar(desired, NAME, BASE_MIB + spec.maxClientConnections() / CLIENTS_PER_MIB)
                .withEnv(
                        NodeContainer.env("POOL_SIZE", Integer.toString(spec.poolSize())),
                        NodeContainer.env("CLIENTS_MAX", Integer.toString(spec.maxClientConnections())))
                .withPorts(NodeContainer.port(NAME, Ports.POOLER))
                .withVolumeMounts(PostgresContainer.mount(NAME, FOLDER));
        if (desired.encrypted()) {
            pooler.addToEnv(NodeContainer.env("TLS_FOLDER", NodeTls.FOLDER))
                    .addToVolumeMounts(PostgresContainer.readOnly(NodePod.CERTIFICATE, NodeTls.FOLDER));
        }
        return List.of(roles.build(), pooler.build());
    }
}
