package io.omnisql.client.load;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads text in the same encodings as a node: UTF-8 or UTF-16, with or without a byte order mark, and otherwise Latin-1. */
final class TextFile {
    private static final Charset LATIN_1 = Charset.forName("windows-1252");
    private static final int BYTES_MAX = 4 << 20;

    private TextFile() {}

    /** Returns the text without a byte order mark. An error starts with {@code key}. */
    static String read(String key, Path file) throws ProfileException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            String text = decode(bytes);
            if (bytes.length > BYTES_MAX || text.indexOf('\0') >= 0) {
                throw new ProfileException(key, file + " is not text of at most 4 MiB in UTF-8, UTF-16 or Latin-1");
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (NoSuchFileException error) {
            throw new ProfileException(key, "there is no such file: " + file);
        } catch (IOException error) {
            throw new ProfileException(key, file + " cannot be read: " + error);
        }
    }

    private static String decode(byte[] bytes) {
        try {
            return unicodeForm(bytes)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notUnicode) {
            return new String(bytes, LATIN_1);
        }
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
