package io.omnisql.node.postgres.protocol;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of a PostgreSQL server that the node writes or reads itself. */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
public sealed interface BackendMessage {
    /** A step of the authentication. */
    sealed interface Authentication extends BackendMessage {}

    /** The authentication succeeded. */
    record AuthenticationOk() implements Authentication {}

    /** The server requests a SASL exchange with one of these mechanisms. */
    record AuthenticationSASL(List<String> mechanisms) implements Authentication {
        public AuthenticationSASL {
            mechanisms = List.copyOf(mechanisms);
        }
    }

    /** The server's next step in a SASL exchange. */
    record AuthenticationSASLContinue(byte[] data) implements Authentication {}

    /** The server's last step in a SASL exchange. */
    record AuthenticationSASLFinal(byte[] data) implements Authentication {}

    /** The key that a CancelRequest for this session must contain. */
    record BackendKeyData(int processId, byte[] secretKey) implements BackendMessage {}

    /** A statement has completed. The tag contains the command and the number of rows. */
    record CommandComplete(String tag) implements BackendMessage {}

    /** A row of a result. */
    record DataRow(List<byte @Nullable []> values) implements BackendMessage {
        public DataRow {
            values = Collections.unmodifiableList(new ArrayList<>(values));
        }
    }

    /** A statement failed, or the connection ends. */
    record ErrorResponse(ErrorFields fields) implements BackendMessage {}

    /** The server supports at most this minor version, and does not know these startup options. */
    record NegotiateProtocolVersion(int minorVersion, List<String> unrecognized) implements BackendMessage {
        public NegotiateProtocolVersion {
            unrecognized = List.copyOf(unrecognized);
        }
    }

    /** A notice or a warning. */
    record NoticeResponse(ErrorFields fields) implements BackendMessage {}

    /** The server is ready for the next statement. */
    record ReadyForQuery(TransactionStatus status) implements BackendMessage {}

    /** A message whose content the node does not need. */
    record Other(char type, byte[] body) implements BackendMessage {}

    /** The transaction status of the session. */
    enum TransactionStatus {
        IDLE('I'),
        IN_TRANSACTION('T'),
        FAILED('E');

        private final char code;

        TransactionStatus(char code) {
            this.code = code;
        }

        char code() {
            return code;
        }

        static TransactionStatus of(byte code) {
            return switch (code) {
                case 'I' -> IDLE;
                case 'T' -> IN_TRANSACTION;
                case 'E' -> FAILED;
                default -> throw new ProtocolViolation("No transaction status: " + code);
            };
        }
    }

    /** The columns of the rows that follow. */
    record RowDescription(List<Column> columns) implements BackendMessage {
        public RowDescription {
            columns = List.copyOf(columns);
        }
    }

    /** One column of a result: where it comes from, its type and its format code. */
    record Column(String name, int table, int attribute, int type, int typeSize, int typeModifier, int format) {}
}
