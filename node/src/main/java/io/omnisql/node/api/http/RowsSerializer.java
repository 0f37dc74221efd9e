package io.omnisql.node.api.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** Writes rows as JSON arrays, and each value according to its type, without loss of precision. Large values are not copied. */
final class RowsSerializer extends ValueSerializer<Rows> {
    @Override
    public void serialize(Rows rows, JsonGenerator json, SerializationContext provider) {
        json.writeStartArray();
        for (List<byte @Nullable []> row : rows.values()) {
            json.writeStartArray();
            for (int i = 0; i < row.size(); i++) {
                value(rows.types().get(i), row.get(i), json);
            }
            json.writeEndArray();
        }
        json.writeEndArray();
    }

    private static void value(int type, byte @Nullable [] text, JsonGenerator json) {
        if (text == null) {
            json.writeNull();
            return;
        }
        if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(text), StandardCharsets.UTF_8)) {
            // A statement has changed client_encoding. The response must stay JSON, because it has the outcome.
            json.writeString(new InputStreamReader(new ByteArrayInputStream(text), StandardCharsets.UTF_8), -1);
            return;
        }
        switch (type) {
            case BuiltInType.BOOL -> json.writeBoolean(text[0] == 't');
            case BuiltInType.INT2,
                    BuiltInType.INT4,
                    BuiltInType.INT8,
                    BuiltInType.OID,
                    BuiltInType.FLOAT4,
                    BuiltInType.FLOAT8,
                    BuiltInType.NUMERIC -> number(new String(text, StandardCharsets.UTF_8), json);
            case BuiltInType.JSON, BuiltInType.JSONB -> raw(text, json);
            default -> json.writeUTF8String(text, 0, text.length);
        }
    }

    /** Jackson takes raw values only as characters. */
    private static void raw(byte[] value, JsonGenerator json) {
        json.writeRawValue("");
        json.flush();
        try {
            ((OutputStream) json.streamWriteOutputTarget()).write(value);
        } catch (IOException e) {
            throw JacksonIOException.construct(e);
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
