package io.omnisql.session.pool;

import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.scram.ScramVerifier;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a login of one role in one database would find now. A server's node tells it to a pool with each new backend.
 *
 * @param password the {@link #digestOf digest} of the role's verifier, or {@link #NO_PASSWORD} if it has no valid one
 * @param defaults what ALTER ROLE and ALTER DATABASE have set, by names in lower case
 */
public record RoleFacts(long password, Map<String, Default> defaults) {
    /** The digest of no verifier. */
    public static final long NO_PASSWORD = 0;

    /** The message precedes PostgreSQL's answer to the startup, which never has this type. Release 0.2.0 sends none, and ignores it. */
    public static final char TYPE = '%';

    /** PostgreSQL limits the size of startup parameters, and does not convert their encoding. */
    private static final Pattern STARTUP_VALUE = Pattern.compile("[ -~]{0,1000}");

    /** They must fit into a message that is passed on whole. */
    private static final int DEFAULTS_CHARS_MAX = 16 << 10;

    private static final int IS_SETTABLE = 1;
    private static final int HAS_REPLACED = 2;

    /**
     * A setting of a role or database.
     *
     * @param value only a digest unless it is settable
     * @param isSettable whether any client may have it as a startup parameter
     * @param replaced the startup parameter that gives a session the server's own value instead; null if there is none
     */
    public record Default(
            String value, boolean isSettable, @Nullable String replaced) {}

    /** Stands for the verifier, and changes with each new password. */
    public static long digestOf(ScramVerifier verifier) {
        return digestOf(verifier.text());
    }

    /** Whether the text reaches PostgreSQL unchanged as a startup parameter. */
    public static boolean isStartupValue(String text) {
        return STARTUP_VALUE.matcher(text).matches();
    }

    /**
     * A setting as the catalog has it.
     *
     * @param assignment the raw name and value, with an equals sign between them
     * @param context that in pg_settings; null for a custom setting
     * @param serversValue null for a custom setting
     */
    record Row(
            String assignment,
            @Nullable String context,
            @Nullable String serversValue) {}

    /** The defaults of these rows, of which the later ones take precedence. */
    static Map<String, Default> defaultsIn(List<Row> rows) {
        Map<String, Default> defaults = new TreeMap<>();
        for (Row row : rows) {
            String[] parts = row.assignment.split("=", 2);
            boolean isOfUser = (row.context == null || row.context.equals("user")) && isStartupValue(parts[0]);
            boolean isSettable = isOfUser && isStartupValue(parts[1]);
            boolean isReversible = isOfUser && row.serversValue != null && isStartupValue(row.serversValue);
            defaults.put(
                    parts[0].toLowerCase(Locale.ROOT),
                    new Default(
                            isSettable ? parts[1] : hidden(parts[1]),
                            isSettable,
                            isReversible ? row.serversValue : null));
        }
        String all = defaults.toString();
        return all.length() > DEFAULTS_CHARS_MAX
                ? Map.of("", new Default(hidden(all), false, null))
                : Map.copyOf(defaults);
    }

    private static String hidden(String value) {
        return "\n" + digestOf(value);
    }

    private static long digestOf(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(digest).getLong() | 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    /** The message for a pool. It is empty if the server could not read the facts. */
    static Buffer encode(@Nullable RoleFacts facts) {
        Buffer out = Messages.begin(TYPE);
        if (facts == null) {
            return Messages.end(out);
        }
        out.appendLong(facts.password);
        facts.defaults.forEach((name, setting) -> {
            out.appendByte(
                    (byte) ((setting.isSettable ? IS_SETTABLE : 0) | (setting.replaced == null ? 0 : HAS_REPLACED)));
            for (String text : List.of(name, setting.value, setting.replaced == null ? "" : setting.replaced)) {
                out.appendString(text, StandardCharsets.ISO_8859_1.name()).appendByte((byte) 0);
            }
        });
        return Messages.end(out);
    }

    /** Reads a message of {@link #TYPE}. Null if the server could not read the facts. */
    public static @Nullable RoleFacts decode(Buffer message) {
        Buffer bytes = Messages.body(message);
        if (bytes.length() < Long.BYTES) {
            return null;
        }
        Map<String, Default> defaults = new HashMap<>();
        int at = Long.BYTES;
        while (at < bytes.length()) {
            byte bits = bytes.getByte(at++);
            String name = Messages.text(bytes, at);
            at += name.length() + 1;
            String value = Messages.text(bytes, at);
            at += value.length() + 1;
            String replaced = Messages.text(bytes, at);
            at += replaced.length() + 1;
            defaults.put(
                    name, new Default(value, (bits & IS_SETTABLE) != 0, (bits & HAS_REPLACED) == 0 ? null : replaced));
        }
        return new RoleFacts(bytes.getLong(0), Map.copyOf(defaults));
    }
}
