package io.omnisql.postgres.login;

import io.omnisql.base.file.TextFile;
import io.omnisql.postgres.scram.ScramVerifier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

/**
 * The secret of the routers of a sharded database. A router authenticates its clients itself, and with this secret in place of a
 * password it opens sessions of any role.
 */
public final class RouterSecret {
    /** The startup parameter by which a router asks for such a login. */
    public static final String PARAMETER = "omnisql_router";

    private static final int CHARACTERS_MIN = 32;
    private static final int CHARACTERS_MAX = 1_024;

    /** The secret is random, so the salt need not be. A router then derives its keys only once. */
    private static final byte[] SALT = "omnisql's router".getBytes(StandardCharsets.US_ASCII);

    private final String text;
    private final ScramVerifier verifier;

    private RouterSecret(String text) {
        this.text = text;
        this.verifier = ScramVerifier.of(text, SALT);
    }

    /** Throws {@link IllegalArgumentException} with the setting's key if the file is unreadable, public or invalid. */
    public static RouterSecret read(Path file, String key) {
        try {
            if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                throw new IllegalArgumentException(
                        key + ": every user of this machine may read " + file + "; restrict that (chmod 600)");
            }
            String text = TextFile.read(file).strip();
            if (text.length() < CHARACTERS_MIN || text.length() > CHARACTERS_MAX) {
                throw new IllegalArgumentException("%s: the secret has %d to %d characters, not %d"
                        .formatted(key, CHARACTERS_MIN, CHARACTERS_MAX, text.length()));
            }
            return new RouterSecret(text);
        } catch (IOException e) {
            throw new IllegalArgumentException(key + ": " + file + " cannot be read: " + e, e);
        }
    }

    /** The password with which a router logs in. */
    public String text() {
        return text;
    }

    /** What a node checks that password against. */
    public ScramVerifier verifier() {
        return verifier;
    }

    @Override
    public String toString() {
        return "RouterSecret[…]";
    }
}
