package io.omnisql.node.api.client;

import io.omnisql.postgres.protocol.BackendMessage.Column;
import io.omnisql.postgres.protocol.ErrorFields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The result of one statement: its command tag, its columns (null if it returns no rows), and the values in UTF-8 or null. */
public record Result(
        String command,
        @Nullable List<Column> columns,
        Iterable<List<byte @Nullable []>> values,
        List<ErrorFields> notices) {

    /** The values as texts. Only for the node's own queries, because no budget counts these copies. */
    public Iterable<List<@Nullable String>> rows() {
        return () -> StreamSupport.stream(values.spliterator(), false)
                .map(Result::texts)
                .iterator();
    }

    private static List<@Nullable String> texts(List<byte @Nullable []> row) {
        List<@Nullable String> texts = new ArrayList<>();
        row.forEach(value -> texts.add(value == null ? null : new String(value, StandardCharsets.UTF_8)));
        return texts;
    }
}
