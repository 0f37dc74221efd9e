package io.omnisql.node.cluster.transport;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The secret of a cluster's nodes. It never leaves this object: {@link MutualAuthentication} proves it. Thread-safe. */
public final class ClusterSecret {
    /** The shortest secret, in characters: 16 random bytes in hexadecimal digits. */
    public static final int CHARS_MIN = 32;

    /** The longest secret, in characters. */
    public static final int CHARS_MAX = 1024;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /** Throws {@link IllegalArgumentException}, whose message does not contain the text, if that is too short or too long. */
    public ClusterSecret(String text) {
        if (text.length() < CHARS_MIN || text.length() > CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the cluster's secret has " + CHARS_MIN + " to " + CHARS_MAX + " characters, not " + text.length());
        }
        key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /** A new HMAC-SHA-256 with this secret as its key. */
    Mac mac() {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac;
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("HMAC takes any key", e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Every Java runtime has " + ALGORITHM, e);
        }
    }

    @Override
    public String toString() {
        return "ClusterSecret[…]"; // The text must not reach a log.
    }
}
