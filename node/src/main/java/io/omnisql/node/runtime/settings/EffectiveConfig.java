package io.omnisql.node.runtime.settings;

import io.smallrye.config.ConfigMappings.ConfigClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/** Prints the effective settings, one per line, with secrets masked. */
public final class EffectiveConfig {
    private static final List<String> SECRET_WORDS = List.of("password", "secret", "token");
    private static final List<String> SERVERS = List.of("quarkus.http.", "quarkus.management.", "quarkus.tls.");

    private EffectiveConfig() {}

    /** All settings of this product, including defaults, and the configured settings of its HTTP servers and certificates. */
    public static String print(Config config) {
        SortedMap<String, String> lines = new TreeMap<>();
        List<String> beginnings = new ArrayList<>(SERVERS);
        Map<String, String> known = ConfigClass.configClass(NodeConfig.class).getProperties();
        known.forEach((name, usual) -> {
            int open = name.indexOf('*'); // A map or list: only the configured settings name its keys.
            if (open >= 0) {
                beginnings.add(name.substring(0, open));
            } else {
                value(config, name).or(() -> Optional.ofNullable(usual)).ifPresent(value -> lines.put(name, value));
            }
        });
        StreamSupport.stream(config.getPropertyNames().spliterator(), false)
                .filter(name -> beginnings.stream().anyMatch(name::startsWith))
                .forEach(name -> lines.put(name, value(config, name).orElse("")));
        var text = new StringBuilder();
        lines.forEach((name, value) ->
                text.append(name).append('=').append(shown(name, value)).append('\n'));
        return text.toString();
    }

    private static Optional<String> value(Config config, String name) {
        return config.getOptionalValue(name, String.class);
    }

    private static String shown(String name, String value) {
        return isSecret(name) ? "********" : value;
    }

    /** Whether the value of this key is a secret itself, and not the name of a file with one. */
    static boolean isSecret(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return !lower.endsWith("-file") && SECRET_WORDS.stream().anyMatch(lower::contains);
    }
}
