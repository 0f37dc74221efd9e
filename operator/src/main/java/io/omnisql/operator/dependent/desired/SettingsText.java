package io.omnisql.operator.dependent.desired;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;

/** Settings as the text of a file, and the digest by which an annotation shows that they have changed. */
public final class SettingsText {
    private static final int DIGEST_LENGTH = 16;

    private SettingsText() {}

    /** One line {@code name=value} for each setting, in the order of the map. */
    public static String of(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                .collect(Collectors.joining());
    }

    /** The first 16 hexadecimal digits of the text's SHA-256. */
    public static String digest(Map<String, String> settings) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(of(settings).getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash).substring(0, DIGEST_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
