package io.omnisql.node.api.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A SQL text and the values of its parameters.
 *
 * @param parameters as text, or null for NULL; PostgreSQL infers their types from the statement
 */
public record Statement(String sql, List<@Nullable String> parameters) {
    public Statement {
        parameters = Collections.unmodifiableList(new ArrayList<>(parameters));
    }

    /** A statement whose parameters are not NULL. */
    public static Statement of(String sql, String... parameters) {
        return new Statement(sql, List.of(parameters));
    }
}
