package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;

/**
 * Keeps a way in for reads at level local while no member has a leader. No pod is ready then, so the Services for clients would have no
 * endpoint. They select one pod, because Kubernetes would otherwise publish the failed ones too.
 */
public final class LastResortServices {
    private LastResortServices() {}

    /** The object, changed to lead to this unready pod if it is a Service through which clients reach the members. */
    public static HasMetadata leadTo(String pod, DesiredState desired, HasMetadata object) {
        var names = desired.names();
        String name = object.getMetadata().getName();
        boolean selectsMembers = (name.equals(names.cluster()) && !desired.servesAtGateways())
                || name.equals(names.readWrite())
                || (name.equals(names.readOnly()) && !desired.readsAtReaders());
        if (!(object instanceof Service service) || !selectsMembers) {
            return object;
        }
        return new ServiceBuilder(service)
                .editSpec()
                .addToSelector(ReadWriteService.POD, pod)
                .withPublishNotReadyAddresses(true)
                .endSpec()
                .build();
    }
}
