package io.omnisql.node.api.http;

import jakarta.ws.rs.core.Response.Status;

/** Maps SQLSTATEs to HTTP statuses. The response body has the details. */
final class HttpStatus {

    private HttpStatus() {}

    static Status of(String sqlState) {
        return switch (sqlState) {
            case "08P01" -> Status.BAD_REQUEST;
            case "42501" -> Status.FORBIDDEN;
            case "40003", "57014" -> Status.GATEWAY_TIMEOUT;
            default -> ofClass(sqlState.length() < 2 ? "XX" : sqlState.substring(0, 2));
        };
    }

    private static Status ofClass(String sqlClass) {
        return switch (sqlClass) {
            case "28" -> Status.UNAUTHORIZED;
            case "23", "40" -> Status.CONFLICT;
            case "54" -> Status.REQUEST_ENTITY_TOO_LARGE;
            case "08", "53", "57" -> Status.SERVICE_UNAVAILABLE;
            case "58", "F0", "XX" -> Status.INTERNAL_SERVER_ERROR;
            default -> Status.BAD_REQUEST;
        };
    }
}
