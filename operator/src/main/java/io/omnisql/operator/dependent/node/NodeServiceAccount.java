package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.Map;
import java.util.TreeMap;

/** The ServiceAccount of the nodes. They do not use the Kubernetes API, so no token is mounted. */
public final class NodeServiceAccount {
    private NodeServiceAccount() {}

    /** The wanted ServiceAccount. */
    public static ServiceAccount desired(DesiredState desired) {
        return new ServiceAccountBuilder()
                .withMetadata(desired.owned(desired.names().cluster()))
                .editMetadata()
                .addToAnnotations(annotations(desired))
                .endMetadata()
                .withAutomountServiceAccountToken(false)
                .build();
    }

    /** The annotations of the spec, sorted. */
    static Map<String, String> annotations(DesiredState desired) {
        var wanted = desired.spec().serviceAccount();
        return wanted == null ? Map.of() : new TreeMap<>(wanted.annotations());
    }
}
