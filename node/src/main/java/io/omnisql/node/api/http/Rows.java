package io.omnisql.node.api.http;

import io.omnisql.node.api.client.Result;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;

/** The rows of a result as PostgreSQL wrote them, and the object id of each column's type. They can only be written to bytes. */
@JsonSerialize(using = RowsSerializer.class)
public record Rows(List<Integer> types, Iterable<List<byte @Nullable []>> values) {
    /** Rows whose values all become JSON strings. */
    public static Rows asTexts(Result result) {
        var columns = result.columns();
        return new Rows(Collections.nCopies(columns == null ? 0 : columns.size(), BuiltInType.TEXT), result.values());
    }
}
