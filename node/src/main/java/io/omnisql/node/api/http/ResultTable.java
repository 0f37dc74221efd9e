package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnisql.node.api.client.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of one statement. */
record ResultTable(
        String command,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Column> columns,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Rows rows,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Notice> notices) {

    static ResultTable of(Result result) {
        List<Notice> notices = result.notices().stream()
                .map(notice -> new Notice(notice.severity(), notice.sqlState(), notice.message()))
                .toList();
        var described = result.columns();
        if (described == null) {
            return new ResultTable(result.command(), null, null, notices);
        }
        List<Column> columns = described.stream()
                .map(column -> new Column(
                        column.name(), BuiltInType.name(column.type()), Integer.toUnsignedLong(column.type())))
                .toList();
        List<Integer> types = described.stream().map(column -> column.type()).toList();
        return new ResultTable(result.command(), columns, new Rows(types, result.values()), notices);
    }

    /** A column. */
    record Column(
            String name,
            String type,
            @JsonProperty("type_oid") long typeOid) {}

    /** A notice or a warning. */
    record Notice(String severity, String sqlstate, String message) {}
}
