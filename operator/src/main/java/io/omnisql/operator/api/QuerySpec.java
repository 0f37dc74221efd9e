package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import java.util.List;

/** An SQL query whose result is a gauge for Prometheus. */
public record QuerySpec(
        @Required
        @Size(max = 63)
        @Pattern("^[a-z][a-z0-9_]*$")
        @JsonPropertyDescription("The metric has the name omnisql_query_NAME_value.")
        String name,

        @Required
        @Size(min = 1, max = 4000)
        @JsonPropertyDescription("One query that returns a number in the column value, and a column for each label.")
        String sql,

        @Default("[]")
        @Size(max = 5)
        @JsonPropertyDescription("Columns that become labels. Values of rows with equal labels are added.")
        List<String> labels) {}
