package io.omnisql.node.runtime.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import jakarta.annotation.Priority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.Converter;
import org.jspecify.annotations.Nullable;

/** Converts every path in the settings. It refuses mistakes that would otherwise create a wrong folder, or give an obscure error. */
@Priority(300) // Quarkus's own converter has 200.
public final class PathSetting implements Converter<Path> {
    private static final long serialVersionUID = 1;
    private static final Pattern SHELL_SYNTAX = Pattern.compile("[\"'].*[\"']|~/.*");
    private static final int HEAD_BYTES = 8 << 10;

    @Override
    public @Nullable Path convert(String value) {
        if (value.isEmpty()) {
            return null;
        }
        Path path = parse(value);
        if (isPemInUtf16(path)) {
            throw new IllegalArgumentException("the PEM file is encoded in UTF-16; save it as UTF-8");
        }
        return path;
    }

    /** Throws {@link IllegalArgumentException} with the remedy if the text is no usable path. */
    static Path parse(String text) {
        try {
            Path path = Path.of(text);
            if (SHELL_SYNTAX.matcher(text).matches() && !Files.exists(path)) {
                throw new IllegalArgumentException(
                        "write the path without quotes and without ~, also if it has spaces");
            }
            return path;
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    "the path has characters that this process's locale lacks; start the node with LC_ALL=C.UTF-8", e);
        }
    }

    /** Quarkus reads certificates and keys itself, and would name neither this file nor its encoding. */
    private static boolean isPemInUtf16(Path path) {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(path)) {
            return new String(in.readNBytes(HEAD_BYTES), ISO_8859_1).contains("-\0B\0E\0G\0I\0N");
        } catch (IOException reportedByItsReader) {
            return false;
        }
    }
}
