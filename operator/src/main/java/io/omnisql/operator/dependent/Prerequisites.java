package io.omnisql.operator.dependent;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.network.NodeNetworkPolicy;
import java.util.List;
import java.util.Optional;

/** Says which generated objects must wait while Kubernetes refuses another one. */
public record Prerequisites(Names names) {
    /**
     * Whether {@code object} may only be applied after {@code other}. Pods need what they mount, and never begin without their network
     * policies. A certificate needs its stored authority, and clients must get that first. Without the network policy of the nodes,
     * any other one would separate them from each other.
     *
     * @param exists whether the object exists already
     */
    public boolean needs(HasMetadata object, boolean exists, HasMetadata other) {
        if (object instanceof Secret && other instanceof Secret) {
            var order = List.of(names.connection(), names.authority(), names.certificate());
            int place = order.indexOf(other.getMetadata().getName());
            return place >= 0 && place < order.indexOf(object.getMetadata().getName());
        }
        if (object instanceof NetworkPolicy && other instanceof NetworkPolicy) {
            return !exists && connectsNodes(other);
        }
        return podOf(object)
                .filter(pod -> other instanceof NetworkPolicy ? !exists : uses(pod, other))
                .isPresent();
    }

    /** Whether this network policy is the one that lets the nodes reach each other. */
    public boolean connectsNodes(HasMetadata policy) {
        return policy.getMetadata().getName().equals(names.cluster() + "-" + NodeNetworkPolicy.SUFFIX);
    }

    /** The wanted object whose pods mount these settings. */
    public static Optional<HasMetadata> configuredBy(ConfigMap settings, List<HasMetadata> wanted) {
        return wanted.stream()
                .filter(owner -> podOf(owner).filter(pod -> uses(pod, settings)).isPresent())
                .findFirst();
    }

    /** Whether {@code object} has the settings of wanted pods that need {@code other}. Old pods might not restart with new settings. */
    public static boolean configuresPodsThatNeed(HasMetadata object, HasMetadata other, List<HasMetadata> wanted) {
        return object instanceof ConfigMap
                && wanted.stream()
                        .flatMap(owner -> podOf(owner).stream())
                        .anyMatch(pod -> uses(pod, object) && uses(pod, other));
    }

    /** Whether the object has a pod template. */
    public static boolean hasPods(HasMetadata object) {
        return podOf(object).isPresent();
    }

    private static Optional<PodSpec> podOf(HasMetadata object) {
        return switch (object) {
            case StatefulSet set -> Optional.of(set.getSpec().getTemplate().getSpec());
            case Deployment deployment ->
                Optional.of(deployment.getSpec().getTemplate().getSpec());
            default -> Optional.empty();
        };
    }

    private static boolean uses(PodSpec pod, HasMetadata other) {
        String name = other.getMetadata().getName();
        return switch (other) {
            case ServiceAccount _ -> name.equals(pod.getServiceAccountName());
            case Secret _ ->
                pod.getVolumes().stream()
                        .anyMatch(volume -> volume.getSecret() != null
                                && name.equals(volume.getSecret().getSecretName()));
            case ConfigMap _ ->
                pod.getVolumes().stream()
                        .anyMatch(volume -> volume.getConfigMap() != null
                                && name.equals(volume.getConfigMap().getName()));
            default -> false;
        };
    }
}
