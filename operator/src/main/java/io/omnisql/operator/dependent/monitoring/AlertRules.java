package io.omnisql.operator.dependent.monitoring;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.omnisql.operator.dependent.desired.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** The alerts of {@code compose/prometheus/alerts.yml}, restricted to one cluster or database, because one Prometheus may monitor several. */
final class AlertRules {
    private static final String FILE = "/alerts.yml";
    private static final List<String> NEED_LEADER = List.of("OmniSqlNoLeader", "OmniSqlNoPrimary");

    /** A metric of the node, with its existing label matchers. */
    private static final Pattern METRIC = Pattern.compile("\\b(omnisql_[a-z_]+|up)\\b(?:\\{([^}]*)})?");

    private AlertRules() {}

    /** The rule groups for the cluster. */
    static List<Map<String, Object>> of(Names names) {
        return group("omnisql", names);
    }

    /** The rule groups for the routers of the sharded database with these names. */
    static List<Map<String, Object>> ofRouters(Names names) {
        return group("omnisql-router", names);
    }

    private static List<Map<String, Object>> group(String name, Names names) {
        return groups().stream()
                .filter(group -> name.equals(group.get("name")))
                .map(group -> narrowed(group, names))
                .toList();
    }

    /** The rule groups for a standby cluster. It has no leader, so they lack the alerts that would always fire. */
    static List<Map<String, Object>> ofStandby(Names names) {
        var groups = of(names);
        groups.forEach(group -> group.computeIfPresent(
                "rules",
                (key, rules) -> ((List<?>) rules)
                        .stream()
                                .filter(rule -> !NEED_LEADER.contains(String.valueOf(((Map<?, ?>) rule).get("alert"))))
                                .toList()));
        return groups;
    }

    private static List<Map<String, Object>> groups() {
        try (var file = Objects.requireNonNull(AlertRules.class.getResourceAsStream(FILE), FILE)) {
            var type = new TypeReference<Map<String, List<Map<String, Object>>>>() {};
            return Objects.requireNonNull(
                    new ObjectMapper(new YAMLFactory()).readValue(file, type).get("groups"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Object> narrowed(Map<String, Object> group, Names names) {
        var narrowed = new LinkedHashMap<>(group);
        narrowed.computeIfPresent(
                "rules",
                (key, rules) -> ((List<?>) rules)
                        .stream()
                                .map(rule -> narrowedRule((Map<?, ?>) rule, names))
                                .toList());
        return narrowed;
    }

    private static Map<Object, Object> narrowedRule(Map<?, ?> rule, Names names) {
        var narrowed = new LinkedHashMap<Object, Object>(rule);
        narrowed.computeIfPresent("expr", (key, expression) -> narrowed((String) expression, names));
        narrowed.computeIfPresent("labels", (key, labels) -> withCluster((Map<?, ?>) labels, names));
        return narrowed;
    }

    /** An aggregation drops the labels of the metrics. Without these, Alertmanager would take the alerts of two clusters for one. */
    private static Map<Object, Object> withCluster(Map<?, ?> labels, Names names) {
        var all = new LinkedHashMap<Object, Object>(labels);
        all.put("namespace", names.namespace());
        all.put("app_kubernetes_io_instance", names.cluster());
        return all;
    }

    /** Adds label matchers for the cluster's pods to every metric of the expression. */
    static String narrowed(String expression, Names names) {
        String labels =
                "namespace=\"%s\",app_kubernetes_io_instance=\"%s\"".formatted(names.namespace(), names.cluster());
        return METRIC.matcher(expression)
                .replaceAll(found -> found.group(1) + "{" + labels
                        + (found.group(2) == null || found.group(2).isEmpty() ? "" : "," + found.group(2)) + "}");
    }
}
