package io.omnisql.router.wire;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.ErrorFields;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one server, as if no exception handler could catch a guard's error. {@code omnisql.raise_refusal} announces that error in a
 * notice. The rest of the answer is then skipped, and ends with the error. The session's transaction may still be open, and must be rolled back.
 */
final class Answers {
    private static final String MARK = "omnisql_refusal";

    /** The start of COPY FROM, reports of settings, and notifications. */
    private static final String NEVER_SKIPPED = "GSA";

    private static final SqlError COMMITTED = SqlError.withHint(
            SqlState.STATEMENT_COMPLETION_UNKNOWN,
            "an exception handler has caught a refusal of sharding, and the rest of the statement may be committed",
            "Check the statement's rows. Do not catch assert_failure in code that has a computed name.");

    private final Channel channel;
    private char status = 'I';

    /** The current message, if it has been read from the channel. */
    private @Nullable Buffer current;

    /** The first announcement in the current answer. */
    private @Nullable Buffer refusal;

    private boolean isRolledBack;
    private boolean isReadyNext;

    Answers(Channel channel) {
        this.channel = channel;
    }

    /** That of the last ReadyForQuery. */
    char status() {
        return status;
    }

    /** The type of the next message. Only {@link #message} can read a notice or an error. */
    char next() throws IOException {
        if (isReadyNext) {
            isReadyNext = false;
            return 'Z';
        }
        char type = read();
        if (type == 'N' && BackendMessage.field(message(), 'd').equals(MARK)) {
            refusal = refusal == null ? message() : refusal;
        }
        return refusal == null ? type : skip(type, refusal);
    }

    Buffer message() throws IOException {
        if (current == null) {
            current = channel.message();
        }
        return current;
    }

    private char read() throws IOException {
        current = null;
        char type = channel.next();
        if (type == 'Z') {
            status = (char) message().getByte(Frames.HEADER_BYTES);
        }
        return type;
    }

    private char skip(char first, Buffer notice) throws IOException {
        for (char type = first; type != 'Z'; type = read()) {
            if (NEVER_SKIPPED.indexOf(type) >= 0
                    || (type == 'E' && !ErrorFields.of(message()).severity().equals("ERROR"))) {
                return type;
            }
            isRolledBack |=
                    type == 'E' && !BackendMessage.sqlState(message()).equals(SqlState.STATEMENT_COMPLETION_UNKNOWN);
        }
        current = status == 'I' && !isRolledBack ? BackendMessage.error(COMMITTED) : asError(notice);
        refusal = null;
        isRolledBack = false;
        isReadyNext = true;
        return 'E';
    }

    private static Buffer asError(Buffer notice) {
        Map<Character, String> fields = BackendMessage.fields(notice);
        fields.putAll(Map.of('S', "ERROR", 'V', "ERROR"));
        fields.remove('d');
        return Errors.of(fields);
    }
}
