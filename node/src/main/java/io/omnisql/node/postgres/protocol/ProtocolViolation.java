package io.omnisql.node.postgres.protocol;

/** The received bytes violate the wire protocol or exceed a limit. The connection must be closed. */
public final class ProtocolViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final String sqlState;

    /** A violation of the protocol itself (08P01). */
    public ProtocolViolation(String message) {
        this(SqlState.PROTOCOL_VIOLATION, message);
    }

    /** A violation with a more specific SQLSTATE. */
    public ProtocolViolation(String sqlState, String message) {
        super(message);
        this.sqlState = sqlState;
    }

    /** The SQLSTATE to send to the other side. */
    public String sqlState() {
        return sqlState;
    }
}
