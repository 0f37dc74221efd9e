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

    /** Returns the text without white space around it. The file must be UTF-8. */
    public static String read(Path file) {
        try {
            return TextFile.read(file).strip();
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
    }

    /** Like {@link #read(Path)}, for a stream that has this name in errors. */
    public static String read(InputStream in, String name) {
        try {
            return TextFile.read(in, name).strip();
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
