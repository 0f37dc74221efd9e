package io.omnisql.node.runtime.settings;

import static io.smallrye.config.SmallRyeConfig.SMALLRYE_CONFIG_LOCATIONS;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.file.TextFile;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.AbstractLocationConfigSourceFactory;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.MapBackedConfigValueConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.common.utils.StringUtil;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Loads the files that {@code smallrye.config.locations} names. It takes the place of SmallRye Config's own loader, which takes a byte
 * order mark for a part of the first key, drops the backslashes of quoted parameters, and accepts only paths that are also valid URIs.
 */
public final class SettingsFiles extends AbstractLocationConfigSourceFactory {
    private static final Logger LOG = Logger.getLogger(SettingsFiles.class);

    /** The name under which only this loader sees the locations. */
    private static final String OWN_NAME = "omnisql-settings-files";

    /** A location with a scheme, or a path in which special characters are percent-encoded already. */
    private static final Pattern URI_FORM = Pattern.compile("(file|jar|https?):.*|\\S*%\\p{XDigit}{2}\\S*");

    /** A line that gives a parameter a value in PostgreSQL's quotes, and does not continue another line. */
    private static final Pattern QUOTED_PARAMETER = Pattern.compile(
            "(?<!\\\\\\n)^([ \\t]*(?:%\\S+?\\.)?" + Pattern.quote(ParameterCatalog.KEY_PREFIX)
                    + "[\\w.\"]++[ \\t]*+[=:]?\\h*+)" + ParameterValue.QUOTED + "$",
            Pattern.MULTILINE | Pattern.UNIX_LINES);

    /** SmallRye Config refuses the unknown keys that begin with {@code omnisql.}, and {@link QuarkusKeys} knows those of Quarkus. */
    private static final Pattern READ_KEY = Pattern.compile("(omnisql|quarkus|smallrye|mp)\\..+|config_ordinal");

    private static final Pattern NAMED_KEY = Pattern.compile("\\b(omnisql|quarkus)\\.[^\\s:,=]*[\\w\\]]");

    private static final Pattern SWITCH_WITH_COMMENT = Pattern.compile("(?i)(true|false)\\h*#.*");

    /** Hides the locations from SmallRye Config's own loader, and from Quarkus, which would parse them as URIs too. */
    public static final class Locations implements ConfigSourceInterceptor {
        private static final long serialVersionUID = 1;

        @Override
        public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
            return switch (name) {
                case SMALLRYE_CONFIG_LOCATIONS, "quarkus.config.locations" -> null;
                case OWN_NAME -> context.proceed(SMALLRYE_CONFIG_LOCATIONS);
                default -> context.proceed(name);
            };
        }
    }

    /** The settings of one file. Its name is the file's URL. */
    static final class Source extends MapBackedConfigValueConfigSource {
        private static final long serialVersionUID = 1;

        private final String text;
        private final transient SettingsFile file;

        Source(String url, String text, SettingsFile file, Map<String, ConfigValue> values, int ordinal) {
            super(url, values, ordinal);
            this.text = text;
            this.file = file;
        }

        /** This object if the file is unchanged or not local; otherwise its new settings. */
        Source readAgain() throws IOException {
            String current =
                    getName().startsWith("file:") ? read(URI.create(getName()).toURL()) : text;
            return current.equals(text) ? this : parse(getName(), current, getOrdinal());
        }
    }

    /** The files among these sources. */
    static Stream<SettingsFile> of(Iterable<ConfigSource> sources) {
        return StreamSupport.stream(sources.spliterator(), false)
                .flatMap(source -> source instanceof Source known ? Stream.of(known.file) : Stream.empty());
    }

    /** Throws {@link IllegalArgumentException}, with its place, for a line that nothing reads, and for a comment after a switch. */
    static void check(List<ConfigSource> sources) {
        List<SettingsFile> files = of(sources).toList();
        for (SettingsFile file : files) {
            for (SettingsFile.Line line : file.lines()) {
                String key = withoutProfile(line.key());
                // The key of a stray line can be anything, also a password.
                if (!READ_KEY.matcher(key).matches() && !isInExpression(key, files)) {
                    throw new IllegalArgumentException(file.place(line) + ": the key does not begin with omnisql. or"
                            + " quarkus. in lower case. Correct it, or begin the line with #");
                }
                if (key.startsWith("quarkus.") && !QuarkusKeys.isRead(key)) {
                    throw new IllegalArgumentException(file.place(line) + ": " + key + ": Quarkus has no such key, or"
                            + " its value is fixed when the node is built. Correct it, or begin the line with #");
                }
                if (!key.startsWith(ParameterCatalog.KEY_PREFIX)
                        && SWITCH_WITH_COMMENT.matcher(line.value()).matches()) {
                    throw new IllegalArgumentException(file.place(line) + ": " + key
                            + " is followed by a comment. Move that to a line of its own");
                }
            }
        }
    }

    /** Throws {@link IllegalArgumentException}, with its place, for a line whose expression has no value. It would count as missing. */
    public static void checkExpressions(SmallRyeConfig config) {
        for (SettingsFile file : of(config.getConfigSources()).toList()) {
            for (SettingsFile.Line line : file.lines()) {
                ConfigValue value = config.getConfigValue(withoutProfile(line.key()));
                if (value.getValue() == null
                        && line.value().contains("${")
                        && line.value()
                                .strip()
                                .equals(String.valueOf(value.getRawValue()).strip())) {
                    throw new IllegalArgumentException(file.place(line) + ": " + value.getName()
                            + " has an expression without a value. Define it, or give it a default as in ${NAME:}");
                }
            }
        }
    }

    /** Where the files set the keys that this error names, such as {@code node.properties:4 sets omnisql.sql.port}. */
    public static List<String> places(SmallRyeConfig config, @Nullable String error) {
        return NAMED_KEY
                .matcher(String.valueOf(error))
                .results()
                .map(MatchResult::group)
                .distinct()
                .map(config::getConfigValue)
                .flatMap(value -> config.getConfigSource(value.getSourceName()).stream()
                        .flatMap(source -> of(List.of(source)))
                        .map(file -> file.name() + ":" + value.getLineNumber() + " sets " + value.getName()))
                .toList();
    }

    /** Whether a value in these files has an expression with this key or variable. */
    static boolean isInExpression(String key, List<SettingsFile> files) {
        return files.stream()
                .flatMap(file -> file.values().values().stream())
                .anyMatch(value -> value.contains("${" + key + "}") || value.contains("${" + key + ":"));
    }

    /** The key without a beginning such as {@code %prod.} */
    static String withoutProfile(String key) {
        return key.replaceFirst("^%[^.]+\\.", "");
    }

    /** Throws {@link ConfigurationException} if a file cannot be read, or if none of the named files exists. */
    @Override
    public Iterable<ConfigSource> getConfigSources(ConfigSourceContext context) {
        ConfigValue given = context.getValue(OWN_NAME);
        String locations = text(given).strip();
        if (locations.isEmpty()) {
            return List.of();
        }
        List<ConfigSource> sources;
        try {
            sources = loadConfigSources(uris(locations), given.getConfigSourceOrdinal());
            check(sources);
        } catch (IllegalArgumentException e) {
            throw refused(e.getCause() instanceof IOException cause ? cause.toString() : e.getMessage());
        }
        if (sources.isEmpty()) {
            throw refused("'" + locations + "' does not exist, or its name does not end in .properties");
        }
        return sources;
    }

    /** A dollar sign starts an expression, unless the text is the path of a file as it stands, or the expression has no value. */
    private static String text(ConfigValue locations) {
        String raw = Objects.requireNonNullElse(locations.getRawValue(), "");
        return new File(raw).exists() ? raw : Objects.requireNonNullElse(locations.getValue(), raw);
    }

    /** Without a cause, because the exit code follows from the innermost exception. */
    private static ConfigurationException refused(@Nullable String reason) {
        return new ConfigurationException(SMALLRYE_CONFIG_LOCATIONS + ": " + reason);
    }

    /** A comma separates locations, unless the whole text is the path of a file. */
    private static String[] uris(String locations) {
        String[] each = new File(locations).exists() ? new String[] {locations} : StringUtil.split(locations);
        return Arrays.stream(each).map(String::strip).map(SettingsFiles::uri).toArray(String[]::new);
    }

    /** A path gets no scheme, because a missing file would then be an error, and a list could not name optional files. */
    private static String uri(String location) {
        boolean isUri = URI_FORM.matcher(location).matches() && !new File(location).exists();
        return isUri ? location : PathSetting.parse(location).toUri().getRawPath();
    }

    @Override
    protected String[] getFileExtensions() {
        return new String[] {"properties", "PROPERTIES"};
    }

    @Override
    protected ConfigSource loadConfigSource(URL url, int ordinal) throws IOException {
        return parse(url.toString(), read(url), ordinal);
    }

    private static String read(URL url) throws IOException {
        try (InputStream in = url.openStream()) {
            return TextFile.read(in, url.toString());
        }
    }

    private static Source parse(String url, String text, int usualOrdinal) throws IOException {
        // Warnings are public, and the rest of the URL can have a password.
        String name = url.replaceFirst("\\?.*", "").replaceFirst(".*/", "").replace("%20", " ");
        SettingsFile file = SettingsFile.parse(name, asProperties(text));
        int ordinal = ordinal(file, usualOrdinal);
        Map<String, ConfigValue> values = new HashMap<>();
        for (SettingsFile.Line line : file.lines()) {
            warnOfSpaceInSecret(file, line);
            values.put(
                    line.key(),
                    ConfigValue.builder()
                            .withName(line.key())
                            .withValue(line.value())
                            .withRawValue(line.value())
                            .withConfigSourceName(url)
                            .withConfigSourceOrdinal(ordinal)
                            .withLineNumber(line.number())
                            .build());
        }
        values.remove(ConfigSource.CONFIG_ORDINAL); // SmallRye Config would parse it with its spaces.
        return new Source(url, text, file, values, ordinal);
    }

    /** Within PostgreSQL's quotes a backslash is PostgreSQL's, and the comment after them is no expression. */
    private static String asProperties(String text) {
        return QUOTED_PARAMETER
                .matcher(SettingsFile.normalized(text))
                .replaceAll(line ->
                        Matcher.quoteReplacement(line.group(1) + line.group(2).replace("\\", "\\\\")));
    }

    private static int ordinal(SettingsFile file, int usual) throws IOException {
        try {
            return SettingsFile.value(file.values().get(ConfigSource.CONFIG_ORDINAL))
                    .map(Integer::parseInt)
                    .orElse(usual);
        } catch (NumberFormatException e) {
            throw new IOException(file.name() + ": " + ConfigSource.CONFIG_ORDINAL + " is not a number", e);
        }
    }

    private static void warnOfSpaceInSecret(SettingsFile file, SettingsFile.Line line) {
        if (EffectiveConfig.isSecret(line.key())
                && !SettingsFile.strip(line.value()).equals(line.value())) {
            LOG.warnf(
                    "A secret ends with a space, which counts as part of it: key=%s location=%s",
                    line.key(), file.place(line));
        }
    }
}
