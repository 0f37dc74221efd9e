package io.omnisql.node.api.http;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Role and password of an Authorization header. */
record BasicCredentials(String role, String password) {
    private static final String SCHEME = "Basic ";
    private static final int HEADER_CHARACTERS_MAX = 4_096;
    private static final int ROLE_BYTES_MAX = 63; // PostgreSQL truncates longer names, perhaps to another role's.

    /** Empty when the header is missing or malformed, or when no role can have this name or password. */
    static Optional<BasicCredentials> parse(@Nullable String header) {
        if (header == null
                || header.length() > HEADER_CHARACTERS_MAX
                || !header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return Optional.empty();
        }
        String text = decoded(header.substring(SCHEME.length()).strip());
        int colon = text.indexOf(':');
        return colon < 0 ? Optional.empty() : of(text.substring(0, colon), text.substring(colon + 1));
    }

    /** Empty when no role can have this name or password. */
    static Optional<BasicCredentials> of(String role, String password) {
        boolean isPossible = !role.isEmpty()
                && !password.isEmpty()
                && (role + password).indexOf('\0') < 0
                && StandardCharsets.UTF_8.newEncoder().canEncode(role)
                && StandardCharsets.UTF_8.newEncoder().canEncode(password)
                && role.getBytes(StandardCharsets.UTF_8).length <= ROLE_BYTES_MAX;
        return isPossible ? Optional.of(new BasicCredentials(role, password)) : Optional.empty();
    }

    private static String decoded(String base64) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Base64.getDecoder().decode(base64)))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException malformed) {
            return "";
        }
    }

    @Override
    public String toString() {
        return "BasicCredentials[role=" + role + "]"; // Passwords must not get into logs.
    }
}
