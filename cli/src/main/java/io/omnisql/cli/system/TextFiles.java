package io.omnisql.cli.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Reads and creates small files with settings, passwords and tokens. */
public final class TextFiles {
    private static final int BYTES_MAX = 4 << 20;
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFiles() {}

    /** Returns the text without white space around it. Like the node, it accepts UTF-8, UTF-16, Latin-1 and a byte order mark. */
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
    }

    /** Like {@link #read(Path)}, for a stream that has this name in errors. */
    public static String read(InputStream in, String name) {
        try {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it has more than " + BYTES_MAX + " bytes");
            }
            String text = decode(bytes);
            return (text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text).strip();
        } catch (IOException e) {
            throw Failure.cannot("read " + name, e);
        }
    }

    /** Creates an empty file that only its owner can read. Never replaces a file. */
    public static Path createPrivate(Path file) throws IOException {
        return Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private static String decode(byte[] bytes) {
        try {
            return unicodeForm(bytes)
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notUnicode) {
            return new String(bytes, Charset.forName("windows-1252"));
        }
    }

    private static Charset unicodeForm(byte[] bytes) {
        if (bytes.length < 2) {
            return UTF_8;
        }
        if (bytes[1] == 0 || (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)) {
            return StandardCharsets.UTF_16LE;
        }
        if (bytes[0] == 0 || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff)) {
            return StandardCharsets.UTF_16BE;
        }
        return UTF_8;
    }
}
