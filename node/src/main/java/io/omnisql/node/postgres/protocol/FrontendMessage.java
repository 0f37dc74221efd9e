package io.omnisql.node.postgres.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages that a client sends to a PostgreSQL server. */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
public sealed interface FrontendMessage {

    /** A startup packet: it opens a connection and has no type byte. */
    sealed interface StartupPacket extends FrontendMessage {}

    /** Opens a session; {@code user} is among the parameters. */
    record StartupMessage(int majorVersion, int minorVersion, Map<String, String> parameters) implements StartupPacket {
        public StartupMessage {
            parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
        }
    }

    /** Requests TLS. The answer is one byte. */
    record SSLRequest() implements StartupPacket {}

    /** Requests GSSAPI encryption. The answer is one byte. */
    record GSSENCRequest() implements StartupPacket {}

    /** Cancels the current statement of another session. It needs a connection of its own. */
    record CancelRequest(int processId, byte[] secretKey) implements StartupPacket {}

    /** The client's first message in a SASL exchange. Without data, the server sends the first challenge. */
    record SASLInitialResponse(String mechanism, byte @Nullable [] data) implements FrontendMessage {}

    /**
     * A further message in a SASL exchange. The decoder returns it for every message of type 'p' (a password, a SASL or GSSAPI response),
     * because only the state of the authentication shows which one it is.
     */
    record SASLResponse(byte[] data) implements FrontendMessage {}

    /** Executes a string with any number of statements. */
    record Query(String sql) implements FrontendMessage {}

    /** Prepares a statement. The server infers parameter types that are 0. */
    record Parse(String statement, String sql, List<Integer> parameterTypes) implements FrontendMessage {
        public Parse {
            parameterTypes = List.copyOf(parameterTypes);
        }
    }

    /** Binds parameters to a prepared statement. A list of formats is empty (all text), has one format for all values, or one for each. */
    record Bind(
            String portal,
            String statement,
            List<Integer> parameterFormats,
            List<byte @Nullable []> parameters,
            List<Integer> resultFormats)
            implements FrontendMessage {
        public Bind {
            parameterFormats = List.copyOf(parameterFormats);
            parameters = Collections.unmodifiableList(new ArrayList<>(parameters));
            resultFormats = List.copyOf(resultFormats);
        }
    }

    /** Requests the description of a statement or a portal. */
    record Describe(Target target, String name) implements FrontendMessage {}

    /** Closes a statement or a portal. */
    record Close(Target target, String name) implements FrontendMessage {}

    /** The kind of object that {@link Describe} or {@link Close} names. */
    enum Target {
        STATEMENT('S'),
        PORTAL('P');

        private final char code;

        Target(char code) {
            this.code = code;
        }

        char code() {
            return code;
        }
    }

    /** Runs a portal; {@code rowsMax} 0 means all rows. */
    record Execute(String portal, int rowsMax) implements FrontendMessage {}

    /** Requests all output that the server has buffered. */
    record Flush() implements FrontendMessage {}

    /** Ends an implicit transaction. After an error, the server skips all messages up to this one. */
    record Sync() implements FrontendMessage {}

    /** Closes the connection. */
    record Terminate() implements FrontendMessage {}

    /** A piece of COPY data. */
    record CopyData(byte[] data) implements FrontendMessage {}

    /** The end of COPY data. */
    record CopyDone() implements FrontendMessage {}

    /** The client aborts its COPY. */
    record CopyFail(String reason) implements FrontendMessage {}
}
