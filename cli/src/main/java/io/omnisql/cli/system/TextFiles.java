package io.omnisql.cli.system;

import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Reads and creates small files with settings, passwords and tokens. */
public final class TextFiles {
    private TextFiles() {}

    /** Returns the text without white space around it. It accepts the encodings of {@link TextFile}. */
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
            return TextFile.read(in, "it").strip();
        } catch (IOException e) {
            throw Failure.cannot("read " + name, e);
        }
    }

    /** Creates an empty file that only its owner can read. Never replaces a file. */
    public static Path createPrivate(Path file) throws IOException {
        return Files.createFile(
                file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
}
