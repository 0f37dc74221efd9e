package io.omnisql.postgres.protocol;

/** The bytes violate the wire protocol (08P01). The connection must be closed. */
public final class ProtocolViolation extends SqlFailure {
    private static final long serialVersionUID = 1L;

    /** With the message for the other side. */
    public ProtocolViolation(String message) {
        super(SqlState.PROTOCOL_VIOLATION, message);
    }
}
