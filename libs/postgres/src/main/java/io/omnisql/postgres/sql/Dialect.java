package io.omnisql.postgres.sql;

import java.util.Map;
import java.util.Set;

/** The settings that change how PostgreSQL splits a text into tokens: {@code standard_conforming_strings} and the encoding. */
public record Dialect(boolean hasBackslashEscapes, String encoding) {
    public static final Dialect STANDARD = new Dialect(false, "UTF8");

    /** In these encodings the second byte of a character may look like ASCII, for example like a backslash. */
    private static final Set<String> AMBIGUOUS =
            Set.of("SJIS", "SHIFT_JIS_2004", "BIG5", "GBK", "UHC", "GB18030", "JOHAB");

    /** The dialect of a session that has reported these settings. */
    public static Dialect of(Map<String, String> reported) {
        return new Dialect(
                "off".equals(reported.get("standard_conforming_strings")),
                reported.getOrDefault("client_encoding", "UTF8"));
    }

    /** The text with all bytes of characters outside ASCII at or above 0x80. Returns the argument if that is so already. */
    byte[] unambiguous(byte[] text) {
        if (!AMBIGUOUS.contains(encoding)) {
            return text;
        }
        boolean isShiftJis = encoding.contains("JIS");
        byte[] masked = text.clone();
        int at = 0;
        while (at < masked.length - 1) {
            int lead = masked[at++] & 0xFF;
            boolean isKatakana = isShiftJis && lead >= 0xA1 && lead <= 0xDF;
            if (lead >= 0x80 && !isKatakana) {
                masked[at++] = (byte) 0x80;
            }
        }
        return masked;
    }
}
