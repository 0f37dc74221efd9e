package io.omnisql.backup.store;

import io.omnisql.base.file.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The secrets for a store, by the names of the providers' environment variables. */
final class StoreCredentials {
    static final String AWS_KEY_ID = "AWS_ACCESS_KEY_ID";
    static final String AWS_SECRET = "AWS_SECRET_ACCESS_KEY";
    static final String AWS_TOKEN = "AWS_SESSION_TOKEN";
    static final String GOOGLE_KEY = "GOOGLE_SERVICE_ACCOUNT_KEY";
    static final String GOOGLE_KEY_FILE = "GOOGLE_APPLICATION_CREDENTIALS";
    static final String AZURE_ACCOUNT = "AZURE_STORAGE_ACCOUNT";
    static final String AZURE_KEY = "AZURE_STORAGE_KEY";
    static final String AZURE_TOKEN = "AZURE_STORAGE_SAS_TOKEN";

    private static final List<String> NAMES = List.of(
            AWS_KEY_ID, AWS_SECRET, AWS_TOKEN, GOOGLE_KEY, GOOGLE_KEY_FILE, AZURE_ACCOUNT, AZURE_KEY, AZURE_TOKEN);
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?m)^[ \\t]*(?:export +)?(\\w+)[ \\t]*=[ \\t]*([\"']?)(.*?)\\2[ \\t]*$");

    private final Map<String, String> values;

    private StoreCredentials(Map<String, String> values) {
        this.values = values;
    }

    /** Reads the file or folder, or else takes the environment. Throws {@link IllegalArgumentException} if it cannot be read. */
    static StoreCredentials read(Optional<Path> source, Map<String, String> environment) {
        return new StoreCredentials(source.map(path -> Files.isDirectory(path) ? ofFolder(path) : ofFile(path))
                .orElse(environment));
    }

    private static Map<String, String> ofFolder(Path folder) {
        return NAMES.stream()
                .filter(name -> Files.exists(folder.resolve(name)))
                .collect(Collectors.toMap(name -> name, name -> text(folder.resolve(name))));
    }

    private static Map<String, String> ofFile(Path file) {
        String text = text(file);
        if (text.startsWith("{")) {
            return Map.of(GOOGLE_KEY, text);
        }
        return ASSIGNMENT
                .matcher(text)
                .results()
                .collect(Collectors.toMap(
                        line -> line.group(1).toUpperCase(Locale.ROOT), line -> line.group(3), (first, _) -> first));
    }

    private static String text(Path file) {
        try {
            return TextFile.read(file).strip();
        } catch (IOException e) {
            throw new IllegalArgumentException("the credentials cannot be read: " + e, e);
        }
    }

    Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isBlank());
    }

    /** The JSON key of a Google service account. */
    Optional<String> googleKey() {
        return get(GOOGLE_KEY).or(() -> get(GOOGLE_KEY_FILE).map(path -> text(Path.of(path))));
    }
}
