package io.omnisql.node.api.http;

import java.io.StringWriter;
import java.math.BigDecimal;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

/** A JSON value as the text that PostgreSQL gets. That infers the type from the statement. */
@JsonDeserialize(using = Parameter.Reader.class)
record Parameter(String text) {
    private static final int PLAIN_SCALE_MAX = 400;

    /** Copies arrays and objects token by token, because a tree takes many times their size. */
    static final class Reader extends ValueDeserializer<Parameter> {
        @Override
        public Parameter deserialize(JsonParser in, DeserializationContext context) {
            return new Parameter(
                    switch (in.currentToken()) {
                        case START_ARRAY, START_OBJECT -> structure(in);
                        case VALUE_NUMBER_INT -> in.getNumberValue().toString();
                        case VALUE_NUMBER_FLOAT -> decimal(in.getDecimalValue());
                        default -> in.getString();
                    });
        }

        private static String structure(JsonParser in) {
            var text = new StringWriter();
            try (JsonGenerator out = JsonMapper.shared().createGenerator(text)) {
                out.copyCurrentStructureExact(in);
            }
            return text.toString();
        }
    }

    /** Integer columns accept 1000 but not 1e3. However, 1e999999999 must not become a gigabyte of zeros. */
    static String decimal(BigDecimal number) {
        return Math.abs(number.scale()) <= PLAIN_SCALE_MAX ? number.toPlainString() : number.toString();
    }
}
