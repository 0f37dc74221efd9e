package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.ErrorFields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of one statement: its command tag, its columns (null if it returns no rows), and the values as text or null. */
public record Result(
        String command,
        @Nullable List<Column> columns,
        Iterable<List<@Nullable String>> rows,
        List<ErrorFields> notices) {}
