package io.omnisql.operator.dependent.desired;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names, labels and addresses of a cluster's objects. Most of them must never change, because a StatefulSet cannot change them. */
public record Names(String namespace, String cluster) {
    /** Label with the name of the cluster. The operator finds the cluster's objects by it. */
    public static final String INSTANCE = "app.kubernetes.io/instance";

    /** Label with the name of the software. */
    public static final String SOFTWARE = "app.kubernetes.io/name";

    /** Label with the name of the program that manages the object. */
    public static final String MANAGED_BY = "app.kubernetes.io/managed-by";

    /** Value of the label {@link #MANAGED_BY}, and name of the operator's own pods. */
    public static final String OPERATOR = "omnisql-operator";

    /** Name of a node's volume in its pod. */
    public static final String VOLUME = "data";

    /** Label with the role of a node. */
    public static final String COMPONENT = "app.kubernetes.io/component";

    /** Value of the label {@link #SOFTWARE} for nodes. It is also their job in Prometheus. */
    public static final String NODE = "omnisql";

    /** Value of the label {@link #SOFTWARE} for gateways. It differs, so that no Service, alert or command takes them for nodes. */
    public static final String GATEWAY = "omnisql-gateway";

    /** Host name for port forwarding. */
    static final String LOCALHOST = "localhost";

    private static final String CLUSTER_DOMAIN = ".cluster.local";

    /** The names for this cluster. A sharded database has the same ones for its Service and Secrets. */
    public static Names of(HasMetadata cluster) {
        return new Names(
                cluster.getMetadata().getNamespace(), cluster.getMetadata().getName());
    }

    /** The headless Service that gives pods their host names. */
    public String peers() {
        return cluster + "-peers";
    }

    /** The StatefulSet, and the PodDisruptionBudget, of the read replicas. */
    public String readers() {
        return cluster + "-readers";
    }

    /** Every object that only the gateways need. */
    public String gateways() {
        return cluster + "-gateways";
    }

    /** Labels that select the pods of the gateways. */
    public Map<String, String> gatewaySelector() {
        return new TreeMap<>(Map.of(SOFTWARE, GATEWAY, INSTANCE, cluster, COMPONENT, "gateway"));
    }

    /** Labels of the gateways' objects. */
    public Map<String, String> gatewayLabels() {
        var labels = gatewaySelector();
        labels.put(MANAGED_BY, OPERATOR);
        return labels;
    }

    /** The Service for local reads. */
    public String readOnly() {
        return cluster + "-ro";
    }

    /** The Service that leads to the leader. */
    public String readWrite() {
        return cluster + "-rw";
    }

    /** The ConfigMap with the members' settings. */
    public String settings() {
        return cluster + "-settings";
    }

    /** The ConfigMap with the settings of nodes of that role. */
    public String settings(Role role) {
        return switch (role) {
            case MEMBER -> settings();
            case READER -> readers() + "-settings";
        };
    }

    /** The Secret with the connection data for clients. */
    public String connection() {
        return cluster + "-app";
    }

    /** The Secret with the token for the admin API. */
    public String adminToken() {
        return cluster + "-admin-token";
    }

    /** Name of the Secret with the generated password of the superuser. */
    public String superuser() {
        return cluster + "-superuser";
    }

    /** The Secret by which nodes authenticate each other if they have no certificates. */
    public String peerSecret() {
        return cluster + "-peer-secret";
    }

    /** The Secret with the settings and passwords for metrics from queries. */
    public String queries() {
        return cluster + "-queries";
    }

    /** The objects for the Prometheus operator. */
    public String monitoring() {
        return cluster + "-nodes";
    }

    /** The Secret with the cluster's certificate authority. */
    public String authority() {
        return cluster + "-ca";
    }

    /** The Secret with the nodes' certificate. */
    public String certificate() {
        return cluster + "-tls";
    }

    /** The Job of an import. */
    public String importJob() {
        return cluster + "-import";
    }

    /** Labels of the Job of an import and of its pods. No Service or NetworkPolicy takes them for nodes. */
    public Map<String, String> importLabels() {
        return new TreeMap<>(Map.of(SOFTWARE, "omnisql-import", INSTANCE, cluster, MANAGED_BY, OPERATOR));
    }

    /** The pod with that ordinal. */
    public String pod(int ordinal) {
        return cluster + "-" + ordinal;
    }

    /** Address at which peers reach the node in this pod: a host name, because the IP address changes when the pod is recreated. */
    public String peerAddress(String pod) {
        return peerHost(pod) + ":" + Ports.PEER;
    }

    /** Host name of that pod. */
    public String peerHost(String pod) {
        return "%s.%s.%s.svc".formatted(pod, peers(), namespace);
    }

    /**
     * All host names for which the certificate of the nodes is valid: the Services in short and long form, the pods, and localhost for
     * port forwarding. The pods are covered by a wildcard, so the certificate remains valid after scaling.
     */
    public List<String> certified() {
        var services = Stream.of(cluster, readOnly(), readWrite()).flatMap(this::hosts);
        var pods = Stream.of(peerHost("*"), peerHost("*") + CLUSTER_DOMAIN, LOCALHOST);
        return Stream.concat(services, pods).sorted().toList();
    }

    /** The host names of a Service in short and long form. */
    Stream<String> hosts(String service) {
        return Stream.of(service, service + "." + namespace, host(service), host(service) + CLUSTER_DOMAIN);
    }

    /** Host name of a Service. */
    public String host(String service) {
        return "%s.%s.svc".formatted(service, namespace);
    }

    /** Labels that select the pods and volumes of members, but not those of read replicas. */
    public Map<String, String> selector() {
        return selector(Role.MEMBER);
    }

    /** Labels that select the pods and volumes of read replicas. */
    public Map<String, String> readerSelector() {
        return selector(Role.READER);
    }

    /** Labels that select the pods of this role. */
    public Map<String, String> selector(Role role) {
        var labels = everyNode();
        labels.put(COMPONENT, role.component());
        return labels;
    }

    /** Labels that the pods of all nodes have, including read replicas. */
    public Map<String, String> everyNode() {
        return new TreeMap<>(Map.of(SOFTWARE, NODE, INSTANCE, cluster));
    }

    /** The selector in the text format of the scale subresource. */
    public String selectorText() {
        return selector().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    }

    /** Labels of every object except those of the read replicas and the gateways. */
    public Map<String, String> labels() {
        return labels(Role.MEMBER);
    }

    /** Labels that the volume claims of members and of read replicas share. */
    public Map<String, String> claimLabels() {
        var labels = everyNode();
        labels.put(MANAGED_BY, OPERATOR);
        return labels;
    }

    /** Labels of the objects for nodes of this role. */
    public Map<String, String> labels(Role role) {
        var labels = selector(role);
        labels.put(MANAGED_BY, OPERATOR);
        return labels;
    }
}
