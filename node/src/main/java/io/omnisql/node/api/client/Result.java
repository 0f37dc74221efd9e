package io.omnisql.node.api.client;

import io.omnisql.node.postgres.protocol.BackendMessage.Column;
import io.omnisql.node.postgres.protocol.ErrorFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one statement.
 *
 * @param command PostgreSQL's command tag
 * @param columns null if the statement is of a kind that returns no rows
 * @param rows the values as text, or null for NULL
 */
public record Result(
        String command,
        @Nullable List<Column> columns,
        Iterable<List<@Nullable String>> rows,
        List<ErrorFields> notices) {}
