package io.omnisql.node.api.http;

import io.omnisql.node.api.http.ResultTable.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** Writes rows as JSON arrays, and each value according to its type, without loss of precision. */
final class RowsSerializer extends ValueSerializer<Rows> {
    @Override
    public void serialize(Rows rows, JsonGenerator json, SerializationContext provider) {
        json.writeStartArray();
        for (List<@Nullable String> row : rows.values()) {
            json.writeStartArray();
            for (int i = 0; i < row.size(); i++) {
                value(rows.types().get(i), row.get(i), json);
            }
            json.writeEndArray();
        }
        json.writeEndArray();
    }

    private static void value(int type, @Nullable String text, JsonGenerator json) {
        if (text == null) {
            json.writeNull();
            return;
        }
        switch (type) {
            case BuiltInType.BOOL -> json.writeBoolean("t".equals(text));
            case BuiltInType.INT2,
                    BuiltInType.INT4,
                    BuiltInType.INT8,
                    BuiltInType.OID,
                    BuiltInType.FLOAT4,
                    BuiltInType.FLOAT8,
                    BuiltInType.NUMERIC -> number(text, json);
            case BuiltInType.JSON, BuiltInType.JSONB -> json.writeRawValue(text);
            default -> json.writeString(text);
        }
    }

    private static void number(String text, JsonGenerator json) {
        char last = text.isEmpty() ? ' ' : text.charAt(text.length() - 1);
        if (last >= '0' && last <= '9') {
            json.writeNumber(text);
        } else {
            json.writeString(text); // NaN, Infinity, -Infinity: JSON has no numbers for them.
        }
    }
}
