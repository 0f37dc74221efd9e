package io.omnisql.operator.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** From where clients can reach a Service. The fields have the names of Kubernetes. */
public sealed interface ServiceExposure permits Services.Client, Services.ReadOnly {
    /** Type of the Service. */
    Type type();

    /** Annotations of the Service, which configure a provider's load balancer. */
    Map<String, String> annotations();

    /** The addresses that the load balancer and the network policy admit, in CIDR notation. */
    List<String> loadBalancerSourceRanges();

    /** Null if the spec does not choose one. */
    @Nullable
    TrafficPolicy externalTrafficPolicy();

    /** Type of a Service. */
    enum Type {
        /** Reachable only inside the Kubernetes cluster. */
        ClusterIP,
        /** Reachable at a port of every machine. */
        NodePort,
        /** Reachable through a load balancer of the cloud provider. */
        LoadBalancer
    }

    /** Which machines take connections from outside. */
    enum TrafficPolicy {
        /** All of them. Pods see the address of a machine. */
        Cluster,
        /** Those with a pod of the Service. Pods see the address of the client. */
        Local
    }
}
