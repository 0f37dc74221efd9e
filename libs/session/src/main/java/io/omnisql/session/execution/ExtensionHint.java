package io.omnisql.session.execution;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.buffer.Buffer;
import java.util.Map;

/** Adds the manual's page to PostgreSQL's hint if an extension is missing or needs a superuser, because the remedies differ here. */
final class ExtensionHint {
    private static final String ADVICE = " See docs/databases.md#extensions in the manual of OmniSQL.";

    /** By the routine of PostgreSQL that raises the error. No client can choose that field. */
    private static final Map<String, String> SQL_STATES = Map.of(
            "parse_extension_control_file", SqlState.FEATURE_NOT_SUPPORTED,
            "execute_extension_script", SqlState.INSUFFICIENT_PRIVILEGE);

    private ExtensionHint() {}

    /** The frame itself, or such an error with the longer hint. */
    static Frames addedTo(Frames frame) {
        if (frame.type() != 'E' || !frame.isFirst() || !frame.isLast()) {
            return frame;
        }
        Buffer error = frame.bytes();
        if (!BackendMessage.sqlState(error).equals(SQL_STATES.get(BackendMessage.field(error, 'R')))) {
            return frame;
        }
        Frames replacement = Frames.of(BackendMessage.withLongerHint(error, ADVICE));
        boolean _ = replacement.next();
        return replacement;
    }
}
