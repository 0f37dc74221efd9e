package io.omnisql.node.api.console;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import java.util.Locale;

/** A call of the page cannot be executed. {@link Call} converts this exception into a response. */
final class CallRefusal extends Exception {
    private static final long serialVersionUID = 1L;
    private static final String UNKNOWN_DATABASE = "3D000";

    private final Reason reason;

    /** The HTTP status, and in lower case the code for the page. */
    enum Reason {
        BAD_REQUEST(400),
        NO_SESSION(401),
        WRONG_PASSWORD(401),
        CROSS_SITE(403),
        REFUSED(403),
        NOT_FOUND(404),
        TOO_LARGE(413),
        TOO_MANY(429),
        INTERNAL(500),
        UNAVAILABLE(503);

        private final int status;

        Reason(int status) {
            this.status = status;
        }
    }

    /** The body of the response, in the form of the admin API. */
    record Body(Problem error) {}

    /** A code for the page and a message for its user. */
    record Problem(String code, String message) {}

    CallRefusal(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    static CallRefusal badRequest(String message) {
        return new CallRefusal(Reason.BAD_REQUEST, message);
    }

    static CallRefusal noSession() {
        return new CallRefusal(Reason.NO_SESSION, "there is no session, or it has ended: log in");
    }

    /** The refusal for an error of PostgreSQL or of the node's SQL service. */
    static CallRefusal of(SqlError error) {
        Reason reason = switch (error.sqlState()) {
            case SqlState.INVALID_PASSWORD -> Reason.WRONG_PASSWORD;
            case SqlState.INSUFFICIENT_PRIVILEGE, SqlState.INVALID_AUTHORIZATION_SPECIFICATION, UNKNOWN_DATABASE ->
                Reason.REFUSED;
            case SqlState.PROGRAM_LIMIT_EXCEEDED -> Reason.TOO_LARGE;
            case SqlState.TOO_MANY_CONNECTIONS, SqlState.OUT_OF_MEMORY -> Reason.TOO_MANY;
            default -> Reason.UNAVAILABLE;
        };
        return new CallRefusal(reason, error.message());
    }

    int status() {
        return reason.status;
    }

    Body body() {
        return new Body(new Problem(reason.name().toLowerCase(Locale.ROOT), String.valueOf(getMessage())));
    }
}
