package io.omnisql.admin.join;

import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The secrets that all machines of a cluster share. The certificate authority and its key are in PEM.
 *
 * @param password of the first role, as in the member's password file
 * @param sharedSettings keys that the member has set, and that every member should have
 */
public record Credentials(
        String authority,
        String authorityKey,
        String peerSecret,
        String adminToken,
        String password,
        List<String> sharedSettings) {
    /** Reads a member's answer. Throws {@link JacksonException} if a field is missing. */
    public static Credentials of(JsonNode answer) {
        return new Credentials(
                answer.required("authority").asString(),
                answer.required("authorityKey").asString(),
                answer.required("peerSecret").asString(),
                answer.required("adminToken").asString(),
                answer.required("password").asString(),
                answer.path("sharedSettings")
                        .valueStream()
                        .map(JsonNode::asString)
                        .toList());
    }

    @Override
    public String toString() {
        return "Credentials[…]";
    }
}
