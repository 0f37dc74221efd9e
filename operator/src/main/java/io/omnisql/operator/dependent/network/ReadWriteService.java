package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.Service;
import io.omnisql.operator.dependent.desired.DesiredState;

/**
 * The Service for transactions. It leads to the leader, so that no other node forwards them. While no leader is known, it selects all
 * members, because each accepts writes.
 */
public final class ReadWriteService {
    /** Label that Kubernetes gives each pod of a StatefulSet. */
    public static final String POD = "statefulset.kubernetes.io/pod-name";

    private ReadWriteService() {}

    /** The wanted Service. */
    public static Service desired(DesiredState desired) {
        var names = desired.names();
        var selector = names.selector();
        if (desired.leader() != null) {
            selector.put(POD, desired.leader());
        }
        return SqlService.of(
                desired.owned(names.readWrite()),
                desired.spec().services().readWrite(),
                selector,
                SqlService.sqlPorts(desired));
    }
}
