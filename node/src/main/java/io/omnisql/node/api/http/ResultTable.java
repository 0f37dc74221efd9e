package io.omnisql.node.api.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import io.omnisql.node.api.client.Result;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The result of one statement. */
@Schema(name = "Result", description = "Result of one statement.")
record ResultTable(
        @Schema(description = "Command tag of PostgreSQL.", examples = "INSERT 0 1")
        String command,

        @Schema(description = "Missing if the statement returns no rows.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<Column> columns,

        @Schema(
                description =
                        "Integers, floats and numerics are exact JSON numbers (NaN and Infinity are strings), booleans are "
                                + "true and false, json and jsonb are embedded, NULL is null, all other types are PostgreSQL's text.",
                type = SchemaType.ARRAY,
                implementation = Object[].class,
                examples = "[[1, \"a\", null]]")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        Rows rows,

        @Schema(description = "Notices and warnings. Missing if there are none.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Notice> notices) {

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
        return new ResultTable(result.command(), columns, new Rows(types, result.rows()), notices);
    }

    /** A column. */
    @Schema(name = "Column")
    record Column(
            String name,

            @Schema(description = "Name of a built-in type, otherwise \"other\".", examples = "int4")
            String type,

            @Schema(description = "PostgreSQL's object id of the type.", examples = "23") @JsonProperty("type_oid")
            long typeOid) {}

    /** A notice or a warning. */
    @Schema(name = "Notice")
    record Notice(String severity, String sqlstate, String message) {}

    /** The rows of a result as PostgreSQL wrote them, and the object id of each column's type. */
    @JsonSerialize(using = RowsSerializer.class)
    @Schema(hidden = true)
    record Rows(List<Integer> types, Iterable<List<@Nullable String>> values) {}
}
