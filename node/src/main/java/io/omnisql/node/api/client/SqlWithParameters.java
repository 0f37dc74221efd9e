package io.omnisql.node.api.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A SQL text and its parameters as text or null. PostgreSQL infers their types. */
public record SqlWithParameters(String sql, List<@Nullable String> parameters) {
    public SqlWithParameters {
        parameters = Collections.unmodifiableList(new ArrayList<>(parameters));
    }

    /** A statement whose parameters are not NULL. */
    public static SqlWithParameters of(String sql, String... parameters) {
        return new SqlWithParameters(sql, List.of(parameters));
    }
}
