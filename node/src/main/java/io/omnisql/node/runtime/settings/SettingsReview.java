package io.omnisql.node.runtime.settings;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.file.SettingsLine;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Finds the settings with which a node starts, although it ignores them or reads them differently than their author probably means. It
 * changes no value, because a node may have run with it for long: its data can be in a folder whose name ends with a comment.
 */
public final class SettingsReview {
    /** The kind of a warning about a setting that has no effect. */
    public static final String IGNORED = "setting_ignored";

    /** The kind of a warning about a value that its author has probably meant differently. */
    public static final String DOUBTFUL = "setting_doubtful";

    private static final Pattern READ_KEY = Pattern.compile("(omnisql|quarkus|smallrye|mp)\\..+|config_ordinal");
    private static final Pattern SQL_KEY = Pattern.compile("omnisql\\.bootstrap\\.sql(\\[\\d+])?");
    private static final Pattern BOOLEAN_FALSE = Pattern.compile("(?i)false|no?|off|0");

    /** The keys of {@link NodeConfig} with their defaults, which can be null. */
    private static final Map<String, String> DEFAULTS =
            new TreeMap<>(ConfigClass.configClass(NodeConfig.class).getProperties());

    private final SmallRyeConfig config;

    private SettingsReview(SmallRyeConfig config) {
        this.config = config;
    }

    /** The warnings about the files and the environment variables of these settings. */
    public static List<Warning> of(SmallRyeConfig config) {
        var review = new SettingsReview(config);
        return Stream.of(
                        SettingsFiles.of(config).flatMap(review::lines),
                        review.parameters(),
                        review.switches(),
                        review.variables())
                .flatMap(warnings -> warnings)
                .toList();
    }

    private Stream<Warning> lines(SettingsFiles.Source file) {
        List<SettingsLine> read =
                file.lines().stream().filter(SettingsReview::isRead).toList();
        return file.lines().stream().flatMap(line -> {
            String place = file.fileName() + ", line " + line.number();
            if (!isRead(line)) { // The key of a stray line can be anything, also a password.
                String message = place + " is ignored, because its key does not begin with omnisql. or quarkus. in"
                        + " lower case. Correct the key, or begin the line with #";
                return isInExpression(line.key()) ? Stream.empty() : Stream.of(new Warning(IGNORED, message));
            }
            String named = place + " (" + line.key() + ")";
            return line.contradictionIn(read).or(() -> mistakeInValue(line)).stream()
                    .map(mistake -> new Warning(DOUBTFUL, named + ": " + mistake));
        });
    }

    private static boolean isRead(SettingsLine line) {
        return READ_KEY.matcher(SettingsFiles.withoutProfile(line.key())).matches();
    }

    private boolean isInExpression(String key) {
        return SettingsFiles.of(config)
                .flatMap(file -> file.lines().stream())
                .anyMatch(line ->
                        line.value().contains("${" + key + "}") || line.value().contains("${" + key + ":"));
    }

    /** SQL and PostgreSQL's parameters have their own quotes and comments. */
    private static Optional<String> mistakeInValue(SettingsLine line) {
        String key = SettingsFiles.withoutProfile(line.key());
        if (key.startsWith(ParameterCatalog.KEY_PREFIX) || SQL_KEY.matcher(key).matches()) {
            return Optional.empty();
        }
        String care = key.equals(Spaces.DATA_FOLDER)
                ? ". The data are in the folder with the whole name: before you change it, stop the node and rename that folder"
                : "";
        return line.mistakeInValue().map(mistake -> mistake + care);
    }

    private Stream<Warning> parameters() {
        return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
                .filter(key -> key.startsWith(ParameterCatalog.KEY_PREFIX))
                .sorted()
                .flatMap(key -> {
                    String name = key.substring(ParameterCatalog.KEY_PREFIX.length())
                            .replace('.', '_')
                            .toLowerCase(Locale.ROOT);
                    String message = "The value of the parameter " + name
                            + " includes its quotes or its comment, or an invisible"
                            + " character. Type it again, in one pair of single quotes as in postgresql.conf";
                    return ParameterValue.isDoubtful(name, value(key))
                            ? Stream.of(new Warning(DOUBTFUL, message))
                            : Stream.empty();
                });
    }

    /** SmallRye Config reads any word that it does not know as false. */
    private Stream<Warning> switches() {
        return DEFAULTS.keySet().stream()
                .filter(key -> "true".equals(DEFAULTS.get(key)) || "false".equals(DEFAULTS.get(key)))
                .filter(key -> !value(key).isEmpty()
                        && !BOOLEAN_FALSE.matcher(value(key)).matches()
                        && !config.getValue(key, Boolean.class))
                .map(key -> new Warning(DOUBTFUL, key + " is neither true nor false, and counts as false. Correct it"));
    }

    /** Other programs use variables with the same prefix, so only a name that nearly is a setting counts. */
    private Stream<Warning> variables() {
        List<String> known = DEFAULTS.keySet().stream()
                .filter(key -> !key.contains("*"))
                .map(SettingsFile::variableName)
                .toList();
        return StreamSupport.stream(
                        config.getConfigSources(EnvConfigSource.class).spliterator(), false)
                .flatMap(environment -> environment.getPropertyNames().stream())
                .filter(name -> name.matches("OMNI[A-Z_]+") && !known.contains(name))
                .sorted()
                .flatMap(name -> known.stream()
                        .filter(setting -> differsByOneSlip(name, setting))
                        .limit(1)
                        .map(setting -> new Warning(
                                IGNORED, "The environment variable " + name + " is ignored. Write " + setting)));
    }

    /** Whether one letter is missing, added or wrong, or two are swapped. */
    private static boolean differsByOneSlip(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int head = 0;
        while (head < shorter && one.charAt(head) == other.charAt(head)) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && one.charAt(one.length() - 1 - tail) == other.charAt(other.length() - 1 - tail)) {
            tail++;
        }
        String rest = one.substring(head, one.length() - tail);
        String otherRest = other.substring(head, other.length() - tail);
        return Math.max(rest.length(), otherRest.length()) == 1
                || (rest.length() == 2 && otherRest.contentEquals(new StringBuilder(rest).reverse()));
    }

    private String value(String key) {
        return Objects.requireNonNullElse(config.getConfigValue(key).getValue(), "");
    }
}
