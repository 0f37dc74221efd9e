package io.omnisql.operator.dependent.monitoring;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.MonitoringSpec;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.QueryExporter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Objects for the Prometheus operator. Their kinds are custom resources, so the API server may not know them. */
public final class MonitoringObjects {
    /** Group and version of the kinds. */
    public static final String API = "monitoring.coreos.com/v1";

    /** Kind of the object that selects the pods to scrape. */
    public static final String POD_MONITOR = "PodMonitor";

    /** Kind of the object with the alert rules. */
    public static final String PROMETHEUS_RULE = "PrometheusRule";

    /** All kinds. */
    public static final List<String> KINDS = List.of(POD_MONITOR, PROMETHEUS_RULE);

    private MonitoringObjects() {}

    /**
     * The objects of a cluster, or of the routers of a sharded database.
     *
     * @param name that of every object
     * @param kinds those that the spec asks for
     */
    public record Wanted(String name, List<String> kinds, List<GenericKubernetesResource> objects) {}

    /** For a cluster. */
    public static Wanted wanted(DesiredState desired) {
        return new Wanted(desired.names().monitoring(), kindsFor(desired.spec().monitoring()), of(desired));
    }

    /** For routers. The clusters of their groups have objects of their own. */
    public static Wanted wanted(DesiredRouters desired) {
        var names = desired.names();
        var asked = desired.template().monitoring();
        var metadata = desired.owned(names.routers());
        var monitor = podMonitorSpec(Map.of("matchLabels", names.selector()), List.of(adminEndpoint()));
        var rules = Map.<String, Object>of("groups", AlertRules.ofRouters(names.shared()));
        var kinds = kindsFor(asked);
        return new Wanted(
                names.routers(),
                kinds,
                Stream.of(
                                resource(metadata, POD_MONITOR, asked.podMonitor(), monitor),
                                resource(metadata, PROMETHEUS_RULE, asked.prometheusRule(), rules))
                        .filter(object -> kinds.contains(object.getKind()))
                        .toList());
    }

    /** The objects that must exist. A hibernating cluster gets no alert rules, because it has no leader on purpose. */
    public static List<GenericKubernetesResource> of(DesiredState desired) {
        var wanted = desired.spec().monitoring();
        Stream<GenericKubernetesResource> monitor =
                wanted.podMonitor().enabled() ? Stream.of(podMonitor(desired)) : Stream.empty();
        boolean alerts = wanted.prometheusRule().enabled() && !desired.spec().hibernate();
        return Stream.concat(monitor, alerts ? Stream.of(rule(desired)) : Stream.empty())
                .toList();
    }

    private static List<String> kindsFor(MonitoringSpec wanted) {
        return KINDS.stream()
                .filter(kind -> kind.equals(POD_MONITOR)
                        ? wanted.podMonitor().enabled()
                        : wanted.prometheusRule().enabled())
                .toList();
    }

    /**
     * Alerts and dashboards use the labels job and instance. The job has the same name as in compose.yaml. The instance is the name of
     * the pod, because its address changes.
     */
    private static Map<String, Object> podMonitorSpec(
            Map<String, Object> selector, List<Map<String, Object>> endpoints) {
        return sorted(Map.of(
                "selector",
                selector,
                "jobLabel",
                Names.SOFTWARE,
                "podTargetLabels",
                List.of(Names.INSTANCE),
                "podMetricsEndpoints",
                endpoints));
    }

    private static Map<String, Object> adminEndpoint() {
        return sorted(
                Map.of("port", "admin", "path", "/q/metrics", "interval", "15s", "relabelings", List.of(instance())));
    }

    private static Map<String, Object> instance() {
        return sorted(Map.of(
                "sourceLabels", List.of("__meta_kubernetes_pod_name"), "targetLabel", "instance", "action", "replace"));
    }

    private static GenericKubernetesResource podMonitor(DesiredState desired) {
        var endpoint = adminEndpoint();
        if (desired.encrypted()) {
            endpoint.put("scheme", "https");
            endpoint.put("tlsConfig", tlsOf(desired.names()));
        }
        var spec = podMonitorSpec(
                selector(desired),
                desired.hasQueries() ? List.of(endpoint, queries(desired.names(), endpoint)) : List.of(endpoint));
        return resource(
                metadata(desired), POD_MONITOR, desired.spec().monitoring().podMonitor(), spec);
    }

    /** Gateways have another name of the software, and so another job. */
    private static Map<String, Object> selector(DesiredState desired) {
        var names = desired.names();
        if (desired.gateways() == null) {
            return Map.of("matchLabels", names.everyNode());
        }
        var software =
                sorted(Map.of("key", Names.SOFTWARE, "operator", "In", "values", List.of(Names.NODE, Names.GATEWAY)));
        return sorted(
                Map.of("matchLabels", Map.of(Names.INSTANCE, names.cluster()), "matchExpressions", List.of(software)));
    }

    /** The endpoint for metrics from queries. It has its own job, so that a slow query raises no alert about a node. */
    private static Map<String, Object> queries(Names names, Map<String, Object> node) {
        var job = sorted(Map.of("targetLabel", "job", "replacement", "omnisql-queries", "action", "replace"));
        var username = sorted(Map.of("name", names.queries(), "key", QueryExporter.SCRAPE_USERNAME));
        var password = sorted(Map.of("name", names.queries(), "key", QueryExporter.SCRAPE_PASSWORD));
        var endpoint = sorted(node);
        endpoint.put("port", QueryExporter.NAME);
        endpoint.put("path", "/metrics");
        endpoint.put("interval", "30s");
        endpoint.put("relabelings", List.of(instance(), job));
        endpoint.put("basicAuth", sorted(Map.of("username", username, "password", password)));
        return endpoint;
    }

    /** Prometheus connects to pod addresses, so {@code serverName} sets the host name that the certificate must contain. */
    private static Map<String, Object> tlsOf(Names names) {
        var authority = sorted(Map.of("name", names.connection(), "key", "ca.crt"));
        return sorted(Map.of("ca", Map.of("secret", authority), "serverName", names.host(names.cluster())));
    }

    /** Sorts the fields, so that every process generates the same text. */
    private static Map<String, Object> sorted(Map<String, Object> fields) {
        return new TreeMap<>(fields);
    }

    private static GenericKubernetesResource rule(DesiredState desired) {
        boolean isStandby = BootstrapSpec.Standby.of(desired.spec()).isPresent() && !desired.initialized();
        var groups = isStandby ? AlertRules.ofStandby(desired.names()) : AlertRules.of(desired.names());
        var spec = Map.<String, Object>of("groups", groups);
        return resource(
                metadata(desired), PROMETHEUS_RULE, desired.spec().monitoring().prometheusRule(), spec);
    }

    private static ObjectMeta metadata(DesiredState desired) {
        return desired.owned(desired.names().monitoring());
    }

    private static GenericKubernetesResource resource(
            ObjectMeta metadata, String kind, MonitoringSpec.Item item, Map<String, Object> spec) {
        return new GenericKubernetesResourceBuilder()
                .withApiVersion(API)
                .withKind(kind)
                // The own labels come last: a user cannot override the labels by which the operator finds its objects.
                .withMetadata(new ObjectMetaBuilder(metadata)
                        .withLabels(item.labels())
                        .addToLabels(metadata.getLabels())
                        .build())
                .withAdditionalProperties(Map.of("spec", spec))
                .build();
    }
}
