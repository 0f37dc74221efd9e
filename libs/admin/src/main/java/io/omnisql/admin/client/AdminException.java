package io.omnisql.admin.client;

import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A call of the admin API has failed. */
public abstract sealed class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private AdminException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** No complete answer has arrived; the cause says why. The node may have executed the request. */
    public static final class Unreachable extends AdminException {
        private static final long serialVersionUID = 1;

        Unreachable(URI address, Exception cause) {
            super(address + " does not answer", cause);
        }
    }

    /** The answer is JSON and reports success, but lacks a value or has a wrong one. */
    public static final class Unreadable extends AdminException {
        private static final long serialVersionUID = 1;

        Unreadable(RuntimeException cause) {
            super("The answer has an unknown form: " + cause.getMessage(), cause);
        }
    }

    /** The answer has the HTTP status of an error, or is not JSON. */
    public static final class Refused extends AdminException {
        private static final long serialVersionUID = 1;

        private final URI target;
        private final int status;
        private final String body;

        Refused(URI target, Transport.Response response) {
            super(
                    target + " answers with HTTP status " + response.status()
                            + error(response.body(), "message")
                                    .map(": "::concat)
                                    .orElse(""),
                    null);
            this.target = target;
            this.status = response.status();
            this.body = response.body();
        }

        /** The URI of the request. */
        public URI target() {
            return target;
        }

        /** The HTTP status. It is 404 if the node's release does not have the call. */
        public int status() {
            return status;
        }

        /** The whole answer. */
        public String body() {
            return body;
        }

        /** The error's code for programs, such as {@code learner_not_ready}; an empty text if the answer has none. */
        public String code() {
            return error(body, "code").orElse("");
        }

        /** The error's message for people; empty if the answer does not come from the admin API. */
        public Optional<String> reason() {
            return error(body, "message");
        }

        private static Optional<String> error(String body, String field) {
            return Json.parse(body)
                    .map(answer -> answer.path("error").path(field).stringValue(null));
        }
    }
}
