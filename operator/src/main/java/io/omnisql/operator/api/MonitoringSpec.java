package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import java.util.Map;

/** Objects for the Prometheus operator, if it is installed, and metrics from SQL queries. */
public record MonitoringSpec(
        @Default("{}") @JsonPropertyDescription("PodMonitor: Prometheus collects the metrics of the nodes.")
        Item podMonitor,

        @Default("{}") @JsonPropertyDescription("PrometheusRule: alerts for this cluster. Requires podMonitor.")
        Item prometheusRule,

        @Default("[]")
        @Size(max = 20)
        @JsonPropertyDescription("Your own metrics. Each node runs these queries as the role omnisql_metrics.")
        List<QuerySpec> queries) {

    /** One object. */
    public record Item(
            @Default("false")
            @JsonPropertyDescription(
                    "Whether the object exists. If the Prometheus operator is missing, the condition Monitored reports it.")
            boolean enabled,

            @Default("{}") @JsonPropertyDescription("Labels by which your Prometheus selects the object.")
            Map<String, String> labels) {}
}
