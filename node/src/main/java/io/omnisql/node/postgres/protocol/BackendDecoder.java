package io.omnisql.node.postgres.protocol;

import io.omnisql.node.postgres.protocol.BackendMessage.Column;
import io.omnisql.node.postgres.protocol.BackendMessage.CommandComplete;
import io.omnisql.node.postgres.protocol.BackendMessage.DataRow;
import io.omnisql.node.postgres.protocol.BackendMessage.ErrorResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.NoticeResponse;
import io.omnisql.node.postgres.protocol.BackendMessage.ReadyForQuery;
import io.omnisql.node.postgres.protocol.BackendMessage.RowDescription;
import io.omnisql.node.postgres.protocol.BackendMessage.TransactionStatus;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Decodes the messages of a server. A malformed body causes a {@link ProtocolViolation}. Texts are in the session's encoding. */
public record BackendDecoder(Charset charset) {
    /** For sessions in UTF-8. */
    public static final BackendDecoder UTF_8 = new BackendDecoder(StandardCharsets.UTF_8);

    /** Minimum size of a column: its name (at least the terminator) and six numbers. */
    private static final int COLUMN_BYTES_MIN = 19;

    /** Decodes the body of a message, without type and length. */
    public BackendMessage decode(byte type, ByteBuffer body) {
        var in = new WireReader(body, charset);
        BackendMessage message = decode(type, in);
        in.end();
        return message;
    }

    private static BackendMessage decode(byte type, WireReader in) {
        return switch (type) {
            case 'K' -> new BackendMessage.BackendKeyData(in.int32(), in.rest());
            case 'C' -> new CommandComplete(in.string());
            case 'D' -> new DataRow(in.values());
            case 'E' -> new ErrorResponse(fields(in));
            case 'N' -> new NoticeResponse(fields(in));
            case 'Z' -> new ReadyForQuery(TransactionStatus.of(in.int8()));
            case 'T' -> rowDescription(in);
            default -> new BackendMessage.Other((char) type, in.rest());
        };
    }

    private static ErrorFields fields(WireReader in) {
        Map<Character, String> fields = new TreeMap<>();
        byte code = in.int8();
        while (code != 0) {
            fields.put((char) (code & 0xFF), in.string());
            code = in.int8();
        }
        return new ErrorFields(fields);
    }

    private static RowDescription rowDescription(WireReader in) {
        int count = in.count16(COLUMN_BYTES_MIN);
        List<Column> columns = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            columns.add(
                    new Column(in.string(), in.int32(), in.int16(), in.int32(), in.int16(), in.int32(), in.int16()));
        }
        return new RowDescription(columns);
    }
}
