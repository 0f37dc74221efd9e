package io.omnisql.node.pgwire;

import io.omnisql.node.pgprotocol.BackendMessage.ParameterStatus;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the settings by which clients distinguish a primary from a replica (libpq's target_session_attrs, pgjdbc's targetServerType).
 * The values of this node's PostgreSQL are not suitable: it is never a standby, and its client sessions are read-only by default. For
 * clients, a read replica is a hot standby, and a member accepts writes outside transaction blocks.
 */
final class ReportedSettings {
    private static final String IN_HOT_STANDBY = "in_hot_standby";
    private static final String READ_ONLY_BY_DEFAULT = "default_transaction_read_only";
    private static final String READ_ONLY = "transaction_read_only";

    private ReportedSettings() {}

    /** PostgreSQL's own message, or one with the value for clients. */
    static ByteBuffer forClient(ParameterStatus status, ByteBuffer message, boolean isReader) {
        String value = switch (status.name()) {
            case IN_HOT_STANDBY -> isReader ? "on" : status.value();
            case READ_ONLY_BY_DEFAULT -> isReader ? status.value() : "off";
            default -> status.value();
        };
        return value.equals(status.value())
                ? message
                : ByteBuffer.wrap(Answers.encoded(new ParameterStatus(status.name(), value)));
    }

    /**
     * The answer to SHOW outside transaction blocks, which drivers send when they connect; null if PostgreSQL's answer is right.
     *
     * @param readsOnly whether this is a read replica, or the client has made its transactions read-only
     */
    static @Nullable String shown(String setting, boolean isReader, boolean readsOnly) {
        return switch (setting) {
            case IN_HOT_STANDBY -> isReader ? "on" : null;
            case READ_ONLY, READ_ONLY_BY_DEFAULT -> readsOnly ? null : "off";
            default -> null;
        };
    }

    /** The same for the session of a client. */
    static @Nullable String shown(String setting, PgSession session) {
        boolean isReader = session.parts().settings().isReader();
        return shown(setting, isReader, isReader || session.state().readsOnly());
    }
}
