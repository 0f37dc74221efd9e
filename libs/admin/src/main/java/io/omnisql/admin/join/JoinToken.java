package io.omnisql.admin.join;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets one machine join a cluster. Both parts are hexadecimal digits.
 *
 * @param authority SHA-256 fingerprint of the cluster's certificate authority, by which the machine recognizes the cluster
 * @param secret by which the cluster recognizes the machine
 */
public record JoinToken(String authority, String secret) {
    /** How long a token is valid unless the user chooses. */
    public static final Duration USUAL_VALIDITY = Duration.ofHours(1);
    /** The longest that a user can choose. */
    public static final Duration VALIDITY_MAX = Duration.ofDays(7);

    private static final int SECRET_BYTES = 16;
    private static final Pattern FORM = Pattern.compile("([0-9a-f]{64})\\.([0-9a-f]{32})");
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A token with a new secret. */
    public static JoinToken random(String authority) {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return new JoinToken(authority, HexFormat.of().formatHex(secret));
    }

    /** Reads the result of {@link #text}; empty for any other form. */
    public static Optional<JoinToken> parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        return parts.matches() ? Optional.of(new JoinToken(parts.group(1), parts.group(2))) : Optional.empty();
    }

    /** The word that users copy. */
    public String text() {
        return authority + "." + secret;
    }

    @Override
    public String toString() {
        return "JoinToken[…]";
    }
}
