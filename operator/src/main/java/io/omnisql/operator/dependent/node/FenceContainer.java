package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Container;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.Role;

/**
 * The first init container of a member. It ends at once, unless the members' ConfigMap names its pod as fenced. Kubernetes starts no other
 * container before it has ended, so a fence also holds after a restart of the pod and without the operator.
 */
public final class FenceContainer {
    /** Name of the container. */
    public static final String NAME = "fence";

    /** Key in the members' ConfigMap with the name of the fenced pod. */
    public static final String KEY = "fenced-pod";

    private static final String SCRIPT =
            "trap 'exit 1' TERM; while grep -qsxF \"$HOSTNAME\" /etc/omnisql/" + KEY + "; do sleep 1; done";

    private FenceContainer() {}

    static Container desired(DesiredState desired) {
        return PostgresContainer.ofImage(desired, NAME)
                .withCommand("bash", "-c", SCRIPT)
                // These add nothing to the requests of the pod, because PostgreSQL starts later.
                .withResources(PostgresContainer.resources(
                        desired.resources(Role.MEMBER).postgres()))
                .withVolumeMounts(
                        PostgresContainer.readOnly(Names.VOLUME, "/var/lib/omnisql"),
                        PostgresContainer.readOnly("settings", "/etc/omnisql"))
                .build();
    }
}
