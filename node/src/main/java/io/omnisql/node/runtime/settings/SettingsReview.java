package io.omnisql.node.runtime.settings;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Finds the settings with which a node starts, although it reads them differently than their author probably means. It changes no value,
 * because a node may have run with it for long: its data can be in a folder whose name ends with a comment.
 */
public final class SettingsReview {
    /** The kind of a warning about a setting that has no effect. */
    public static final String IGNORED = "setting_ignored";

    /** The kind of a warning about a value that its author has probably meant differently. */
    public static final String DOUBTFUL = "setting_doubtful";

    private static final Pattern SQL_KEY = Pattern.compile("omnisql\\.bootstrap\\.sql(\\[\\d+])?");

    private SettingsReview() {}

    /** The warnings about the files and the parameters of these settings. */
    public static List<Warning> of(SmallRyeConfig config) {
        return Stream.concat(
                        SettingsFiles.of(config.getConfigSources()).flatMap(SettingsReview::lines), parameters(config))
                .map(message -> new Warning(DOUBTFUL, message))
                .toList();
    }

    private static Stream<String> lines(SettingsFile file) {
        return file.lines().stream()
                .flatMap(line -> file.contradiction(line).or(() -> doubt(line)).stream()
                        .map(doubt -> file.place(line) + " (" + line.key() + "): " + doubt));
    }

    /** SQL and PostgreSQL's parameters have their own quotes and comments. */
    private static Optional<String> doubt(SettingsFile.Line line) {
        String key = SettingsFiles.withoutProfile(line.key());
        if (key.startsWith(ParameterCatalog.KEY_PREFIX) || SQL_KEY.matcher(key).matches()) {
            return Optional.empty();
        }
        String care = key.equals(Spaces.DATA_FOLDER)
                ? ". The data are in the folder with the whole name: before you change it, stop the node and rename that folder"
                : "";
        return line.doubt().map(doubt -> doubt + care);
    }

    private static Stream<String> parameters(SmallRyeConfig config) {
        return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
                .filter(key -> key.startsWith(ParameterCatalog.KEY_PREFIX))
                .filter(key -> ParameterValue.isDoubtful(
                        parameter(key),
                        Objects.requireNonNullElse(config.getConfigValue(key).getValue(), "")))
                .sorted()
                .map(key -> "The value of the parameter " + parameter(key)
                        + " includes its quotes or its comment, or an"
                        + " invisible character. Type it again, in one pair of single quotes as in postgresql.conf");
    }

    private static String parameter(String key) {
        return key.substring(ParameterCatalog.KEY_PREFIX.length())
                .replace('.', '_')
                .toLowerCase(Locale.ROOT);
    }
}
