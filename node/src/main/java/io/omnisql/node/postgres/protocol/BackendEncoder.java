package io.omnisql.node.postgres.protocol;

import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationOk;
import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASL;
import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASLContinue;
import io.omnisql.node.postgres.protocol.BackendMessage.AuthenticationSASLFinal;
import io.omnisql.node.postgres.protocol.BackendMessage.Column;
import io.omnisql.node.postgres.protocol.BackendMessage.CommandComplete;
import io.omnisql.node.postgres.protocol.BackendMessage.DataRow;
import io.omnisql.node.postgres.protocol.BackendMessage.ErrorResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.NegotiateProtocolVersion;
import io.omnisql.node.postgres.protocol.BackendMessage.NoticeResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.postgres.protocol.BackendMessage.RowDescription;

/** Encodes the messages of a server. Texts are in UTF-8. */
public final class BackendEncoder {
    private BackendEncoder() {}

    /** Returns the bytes of one message. */
    public static byte[] encode(BackendMessage message) {
        var out = new WireWriter();
        encode(message, out);
        return out.toByteArray();
    }

    /** Appends a message. */
    public static void encode(BackendMessage message, WireWriter out) {
        switch (message) {
            case BackendMessage.Authentication step -> authentication(step, out);
            case BackendMessage.BackendKeyData key ->
                out.begin('K').int32(key.processId()).bytes(key.secretKey());
            case CommandComplete complete -> out.begin('C').string(complete.tag());
            case DataRow row -> out.begin('D').values(row.values());
            case ErrorResponse error -> fields(out.begin('E'), error.fields());
            case NegotiateProtocolVersion negotiation -> negotiation(negotiation, out);
            case NoticeResponse notice -> fields(out.begin('N'), notice.fields());
            case ReadyForQuery ready -> out.begin('Z').int8(ready.status().code());
            case RowDescription description -> rowDescription(description, out);
            case BackendMessage.Other other -> out.begin(other.type()).bytes(other.body());
        }
        out.finish();
    }

    private static void authentication(BackendMessage.Authentication step, WireWriter out) {
        out.begin('R');
        switch (step) {
            case AuthenticationOk ignored -> out.int32(0);
            case AuthenticationSASL sasl -> {
                out.int32(10);
                sasl.mechanisms().forEach(out::string);
                out.int8(0);
            }
            case AuthenticationSASLContinue next -> out.int32(11).bytes(next.data());
            case AuthenticationSASLFinal last -> out.int32(12).bytes(last.data());
        }
    }

    private static void fields(WireWriter out, ErrorFields fields) {
        fields.byCode().forEach((code, value) -> out.int8(code).string(value));
        out.int8(0);
    }

    private static void negotiation(NegotiateProtocolVersion negotiation, WireWriter out) {
        out.begin('v')
                .int32(negotiation.minorVersion())
                .int32(negotiation.unrecognized().size());
        negotiation.unrecognized().forEach(out::string);
    }

    private static void rowDescription(RowDescription description, WireWriter out) {
        out.begin('T').int16(description.columns().size());
        for (Column column : description.columns()) {
            out.string(column.name())
                    .int32(column.table())
                    .int16(column.attribute())
                    .int32(column.type())
                    .int16(column.typeSize())
                    .int32(column.typeModifier())
                    .int16(column.format());
        }
    }
}
