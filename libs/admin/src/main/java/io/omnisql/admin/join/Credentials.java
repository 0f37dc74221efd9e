package io.omnisql.admin.join;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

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
    /** Reads a member's answer. Throws {@link IllegalArgumentException} if a field is missing. */
    public static Credentials of(JsonNode answer) {
        return new Credentials(
                answer.required("authority").asText(),
                answer.required("authorityKey").asText(),
                answer.required("peerSecret").asText(),
                answer.required("adminToken").asText(),
                answer.required("password").asText(),
                answer.path("sharedSettings")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList());
    }

    @Override
    public String toString() {
        return "Credentials[…]";
    }
}
