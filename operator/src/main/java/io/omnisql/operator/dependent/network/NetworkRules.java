package io.omnisql.operator.dependent.network;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRuleBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeerBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.omnisql.operator.api.NetworkAccess;
import io.omnisql.operator.api.ServiceExposure;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the parts of the cluster's NetworkPolicies. Kubernetes combines them: traffic is allowed if any policy allows it. */
public final class NetworkRules {
    private static final int DNS = 53;
    private static final int OPENSHIFT_DNS = 5353;

    private NetworkRules() {}

    /** A policy that lets the given peers connect to the given ports of all nodes. */
    public static NetworkPolicy ingress(
            DesiredState desired, String purpose, List<NetworkPolicyPeer> from, List<NetworkPolicyPort> ports) {
        return of(desired, purpose)
                .editSpec()
                .withPolicyTypes("Ingress")
                .addNewIngress()
                .withFrom(from)
                .withPorts(ports)
                .endIngress()
                .endSpec()
                .build();
    }

    /** A policy that selects the cluster's nodes of every role and has no rules yet. */
    static NetworkPolicyBuilder of(DesiredState desired, String purpose) {
        return new NetworkPolicyBuilder()
                .withMetadata(desired.owned(desired.names().cluster() + "-" + purpose))
                .withNewSpec()
                .withNewPodSelector()
                .withMatchLabels(desired.names().everyNode())
                .endPodSelector()
                .endSpec();
    }

    /** Pods with these labels in the namespace of the cluster. */
    public static NetworkPolicyPeer pods(Map<String, String> labels) {
        return new NetworkPolicyPeerBuilder()
                .withNewPodSelector()
                .withMatchLabels(labels)
                .endPodSelector()
                .build();
    }

    /** Pods with these labels, or all pods, in the namespaces with these labels, or in that of the cluster. */
    static NetworkPolicyPeer pods(@Nullable Map<String, String> labels, @Nullable Map<String, String> namespaceLabels) {
        var pods = pods(labels == null ? Map.of() : labels);
        return namespaceLabels == null
                ? pods
                : new NetworkPolicyPeerBuilder(pods)
                        .withNewNamespaceSelector()
                        .withMatchLabels(namespaceLabels)
                        .endNamespaceSelector()
                        .build();
    }

    /** The pods that a spec names, or else all pods in the namespace; and the source ranges of its Services. */
    public static List<NetworkPolicyPeer> clients(List<NetworkAccess.Client> clients, List<ServiceExposure> services) {
        var inside = clients.isEmpty()
                ? Stream.of(pods(Map.of()))
                : clients.stream().map(client -> pods(client.podLabels(), client.namespaceLabels()));
        var outside = services.stream()
                .flatMap(service -> service.loadBalancerSourceRanges().stream())
                .map(NetworkRules::addresses);
        return Stream.concat(inside, outside).toList();
    }

    /** The addresses of a network in CIDR notation. */
    static NetworkPolicyPeer addresses(String cidr) {
        return new NetworkPolicyPeerBuilder()
                .withNewIpBlock()
                .withCidr(cidr)
                .endIpBlock()
                .build();
    }

    /** The operator's pods in any namespace. */
    public static NetworkPolicyPeer operator() {
        return podsAnywhere(Map.of(Names.SOFTWARE, Names.OPERATOR));
    }

    /** The pods of Prometheus in any namespace. */
    public static NetworkPolicyPeer prometheus() {
        return podsAnywhere(Map.of(Names.SOFTWARE, "prometheus"));
    }

    /** The rules for DNS. A policy sees the port of the server's pod, which on OpenShift differs from that of its Service. */
    public static List<NetworkPolicyEgressRule> dns() {
        return List.of(
                new NetworkPolicyEgressRuleBuilder()
                        .withPorts(port("UDP", DNS), tcp(DNS))
                        .build(),
                new NetworkPolicyEgressRuleBuilder()
                        .withTo(pods(null, Map.of("kubernetes.io/metadata.name", "openshift-dns")))
                        .withPorts(port("UDP", OPENSHIFT_DNS), tcp(OPENSHIFT_DNS))
                        .build());
    }

    /** Pods with these labels in any namespace. */
    static NetworkPolicyPeer podsAnywhere(Map<String, String> labels) {
        return new NetworkPolicyPeerBuilder(pods(labels))
                .withNewNamespaceSelector()
                .endNamespaceSelector()
                .build();
    }

    /** A TCP port. */
    public static NetworkPolicyPort tcp(int port) {
        return port("TCP", port);
    }

    static NetworkPolicyPort port(String protocol, int port) {
        return new NetworkPolicyPort(null, new IntOrString(port), protocol);
    }
}
