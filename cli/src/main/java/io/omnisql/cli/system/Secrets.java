package io.omnisql.cli.system;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates random texts of hexadecimal digits. */
public final class Secrets {
    private static final int PASSWORD_BYTES = 16;
    private static final int KEY_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Secrets() {}

    /** A password for a role. */
    public static String password() {
        return random(PASSWORD_BYTES);
    }

    /** A secret with which nodes and routers authenticate each other. */
    public static String key() {
        return random(KEY_BYTES);
    }

    /** A text with two digits for each byte. */
    public static String random(int lengthBytes) {
        byte[] bytes = new byte[lengthBytes];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
