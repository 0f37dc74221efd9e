package io.omnisql.router.catalog;

import static java.util.Objects.requireNonNull;

import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.io.InputStream;

/** The SQL that routers install. */
public final class Scripts {
    private Scripts() {}

    /** The text of these files, one after the other. */
    public static String read(String... names) throws IOException {
        var text = new StringBuilder();
        for (String name : names) {
            try (InputStream file = Scripts.class.getResourceAsStream(name)) {
                text.append(TextFile.read(requireNonNull(file, name), name));
            }
        }
        return text.toString();
    }
}
