package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import org.jspecify.annotations.Nullable;

/** The result of an administrative request. */
public sealed interface Reply {
    /** The request succeeded with this response. */
    record Done(Object body) implements Reply {}

    /** The request failed, with a code for programs. The configuration in force is named if the request expected another one. */
    record Refused(
            Reason reason,
            String code,
            String message,
            @Nullable ClusterMembership configuration) implements Reply {}

    /** The kind of a failure. */
    enum Reason {
        /** The request is invalid. */
        BAD_REQUEST,
        /** The caller has not sent the right token. */
        UNAUTHORIZED,
        /** The state of the node or cluster does not match the request. */
        CONFLICT,
        /** The request cannot be executed now; the caller may retry. */
        UNAVAILABLE
    }

    /** The request is invalid. */
    static Reply badRequest(String message) {
        return new Refused(Reason.BAD_REQUEST, "bad_request", message, null);
    }

    /** The state of the node or cluster does not match the request. */
    static Reply conflict(String code, String message, @Nullable ClusterMembership current) {
        return new Refused(Reason.CONFLICT, code, message, current);
    }

    /** The request cannot be executed now; the caller may retry. */
    static Reply unavailable(String code, String message) {
        return new Refused(Reason.UNAVAILABLE, code, message, null);
    }
}
