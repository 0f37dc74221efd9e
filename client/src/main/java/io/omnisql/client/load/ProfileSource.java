package io.omnisql.client.load;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.settings.SettingException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The texts of a profile's settings. An environment variable overrides a key, for example {@code OMNISQL_CLIENT_READ_LEVEL} for
 * {@code read.level}. In a value, <code>${NAME}</code> and <code>${NAME:-fallback}</code> are replaced by other variables.
 */
record ProfileSource(Map<String, String> file, Map<String, String> environment) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)(?::-([^}]*))?}");

    Optional<String> find(String key) {
        return SettingsFile.value(environment.getOrDefault(variable(key), file.get(key)))
                .map(value -> filled(key, value));
    }

    boolean isOverridden(String key) {
        return environment.containsKey(variable(key));
    }

    private static String variable(String key) {
        return SettingsFile.variableName("omnisql.client." + key);
    }

    /** The keys that have a value in the file. */
    List<String> keys() {
        return file.keySet().stream()
                .filter(key -> !file.getOrDefault(key, "").isBlank())
                .toList();
    }

    private String filled(String key, String value) {
        Matcher matcher = VARIABLE.matcher(value);
        StringBuilder filled = new StringBuilder();
        while (matcher.find()) {
            String content = environment.getOrDefault(matcher.group(1), matcher.group(2));
            if (content == null) {
                throw new SettingException(key, "the environment has no variable " + matcher.group(1));
            }
            matcher.appendReplacement(filled, Matcher.quoteReplacement(content));
        }
        return matcher.appendTail(filled).toString();
    }
}
