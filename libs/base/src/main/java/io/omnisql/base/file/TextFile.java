package io.omnisql.base.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text in the encodings of common editors: UTF-8 or UTF-16, with or without a byte order mark, and otherwise Latin-1. */
public final class TextFile {
    /** Latin-1 as Windows extends it, with the euro sign and curly quotes in place of control characters. */
    public static final Charset LATIN_1 = Charset.forName("windows-1252");

    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final int BYTES_MAX = 4 << 20;

    private TextFile() {}

    /** Returns the text without a byte order mark. Throws {@link IOException} if the file is not text, or has more than 4 MiB. */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        }
    }

    /** Like {@link #read(Path)}, for a stream that has this name in errors. */
    public static String read(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IOException(name + " has more than " + BYTES_MAX + " bytes");
        }
        String text = decode(bytes);
        if (text.indexOf('\0') >= 0) {
            throw new IOException(name + " is not text in UTF-8, UTF-16 or Latin-1; save it as UTF-8");
        }
        return text;
    }

    /** Returns the text without a byte order mark. */
    public static String decode(byte[] bytes) {
        String text;
        try {
            text = unicodeForm(bytes)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notUnicode) {
            text = new String(bytes, LATIN_1);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Whether the text begins with the byte order mark of UTF-16, or with a character whose other byte is zero. */
    public static boolean isUtf16(byte[] bytes) {
        return !unicodeForm(bytes).equals(StandardCharsets.UTF_8);
    }

    private static Charset unicodeForm(byte[] bytes) {
        if (bytes.length < Character.BYTES) {
            return StandardCharsets.UTF_8;
        }
        char first = ByteBuffer.wrap(bytes).getChar();
        if (first == 0xFEFF || bytes[0] == 0) {
            return StandardCharsets.UTF_16BE;
        }
        return first == 0xFFFE || bytes[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }
}
