package io.omnisql.session.server;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The whole messages that answer a call of the node, without ReadyForQuery and notifications. Too many bytes are cut off. */
public record Answer(List<Buffer> messages, boolean isCut) {
    /** That of a call which was not made. */
    public static final Answer NONE = new Answer(List.of(), false);

    /** The messages of one type. */
    public List<Buffer> all(char type) {
        return messages.stream().filter(message -> message.getByte(0) == type).toList();
    }

    /** The first ErrorResponse, if any. */
    public @Nullable Buffer error() {
        List<Buffer> errors = all('E');
        return errors.isEmpty() ? null : errors.getFirst();
    }

    /** The values of all rows. Throws {@link SqlFailure} if a statement has failed. */
    public List<List<byte @Nullable []>> rows() {
        Buffer error = error();
        if (error != null) {
            throw new SqlFailure(BackendMessage.toError(error));
        }
        List<List<byte @Nullable []>> rows = new ArrayList<>();
        all('D').forEach(row -> rows.add(BackendMessage.values(row)));
        return rows;
    }
}
