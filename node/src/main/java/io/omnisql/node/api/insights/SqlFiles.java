package io.omnisql.node.api.insights;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The SQL files of this package. */
final class SqlFiles {
    private SqlFiles() {}

    static String read(String name) {
        try (InputStream in = Objects.requireNonNull(SqlFiles.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
