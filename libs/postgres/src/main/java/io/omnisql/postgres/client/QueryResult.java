package io.omnisql.postgres.client;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The rows of a request, and the tag of its last command; an empty tag if it had none. */
public record QueryResult<R>(List<R> rows, String tag) {
    /** Reads up to ReadyForQuery, and only then throws a server's error as {@link SqlFailure}. Values are in text format. */
    public static <R> QueryResult<R> read(ServerConnection server, Function<List<@Nullable String>, R> toRow)
            throws IOException {
        List<R> rows = new ArrayList<>();
        String tag = "";
        Buffer error = null;
        for (char type = server.next(); type != 'Z'; type = server.next()) {
            switch (type) {
                case 'D' -> rows.add(toRow.apply(BackendMessage.texts(server.message())));
                case 'C' -> tag = Messages.text(server.message(), Frames.HEADER_BYTES);
                case 'E' -> error = server.error();
                case 'G' -> server.send(FrontendMessage.copyFail("COPY is not used here"));
                default -> {} // Descriptions and notices are not needed.
            }
        }
        if (error != null) {
            throw new SqlFailure(BackendMessage.toError(error));
        }
        return new QueryResult<>(rows, tag);
    }
}
