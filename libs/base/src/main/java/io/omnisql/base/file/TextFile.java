package io.omnisql.base.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Reads the text files of users. They are UTF-8, with or without a byte order mark. */
public final class TextFile {
    private static final int BYTES_MAX = 4 << 20;

    private TextFile() {}

    /** Returns the text without a byte order mark. Throws {@link IOException} if the file is not UTF-8, or has more than 4 MiB. */
    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        }
    }

    /** Like {@link #read(Path)}, for a stream that has this name in errors. */
    public static String read(InputStream in, String name) throws IOException {
        var bytes = ByteBuffer.wrap(in.readNBytes(BYTES_MAX + 1));
        if (bytes.limit() > BYTES_MAX) {
            throw new IOException(name + " has more than " + BYTES_MAX + " bytes");
        }
        try {
            String text = UTF_8.newDecoder().decode(bytes).toString();
            if (text.contains("\0")) { // UTF-16 without a byte order mark can be valid UTF-8.
                throw new IOException(name + " has zero bytes, as UTF-16 does; save it as UTF-8");
            }
            return text.replaceFirst("^\uFEFF", "");
        } catch (CharacterCodingException e) {
            long line = 1
                    + IntStream.range(0, bytes.position())
                            .filter(i -> bytes.get(i) == '\n')
                            .count();
            throw new IOException(name + ":" + line + ": the text is not UTF-8; save it as UTF-8", e);
        }
    }
}
