package io.omnisql.node.runtime.settings;

import static io.smallrye.config.SmallRyeConfig.SMALLRYE_CONFIG_LOCATIONS;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.file.SettingsLine;
import io.omnisql.base.file.TextFile;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.config.AbstractLocationConfigSourceFactory;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.ConfigValueConfigSource.ConfigValueProperties;
import io.smallrye.config.MapBackedConfigValueConfigSource;
import io.smallrye.config.common.utils.StringUtil;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Loads the files that {@code smallrye.config.locations} names. It takes the place of SmallRye Config's own loader, which accepts only
 * UTF-8 without a byte order mark, and only paths that are also valid URIs.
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
        private final transient List<SettingsLine> lines;

        Source(String name, String text, List<SettingsLine> lines, Map<String, ConfigValue> values, int ordinal) {
            super(name, values, ordinal);
            this.text = text;
            this.lines = lines;
        }

        List<SettingsLine> lines() {
            return lines;
        }

        /** Without the rest of the URL, which can have a password. */
        String fileName() {
            return getName().replaceFirst("\\?.*", "").replaceFirst(".*/", "").replace("%20", " ");
        }

        /** This object if the file is unchanged or not local; otherwise its new settings. */
        Source readAgain() throws IOException {
            String current =
                    getName().startsWith("file:") ? read(URI.create(getName()).toURL()) : text;
            return current.equals(text) ? this : parse(getName(), current, getOrdinal());
        }
    }

    /** The files among the sources of these settings. */
    static Stream<Source> of(Config config) {
        return StreamSupport.stream(config.getConfigSources().spliterator(), false)
                .filter(Source.class::isInstance)
                .map(Source.class::cast);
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

    private static Source parse(String name, String text, int ordinal) throws IOException {
        var values = new ConfigValueProperties(name, ordinal);
        List<SettingsLine> lines;
        try {
            String properties = asProperties(text);
            SettingsFile.load(properties, values::load);
            lines = SettingsLine.allOf(properties);
        } catch (IOException malformed) {
            throw new IOException(name + ": " + malformed.getMessage(), malformed);
        }
        values.values().forEach(SettingsFiles::warnOfSpaceInSecret);
        ConfigValue chosen = values.remove(ConfigSource.CONFIG_ORDINAL);
        int rank = chosen == null ? ordinal : ordinal(chosen);
        values.replaceAll((key, value) -> value.withConfigSourceOrdinal(rank));
        return new Source(name, text, lines, values, rank);
    }

    /** Within PostgreSQL's quotes a backslash is PostgreSQL's, and the comment after them is no expression. */
    private static String asProperties(String text) {
        return QUOTED_PARAMETER
                .matcher(SettingsFile.normalized(text))
                .replaceAll(line ->
                        Matcher.quoteReplacement(line.group(1) + line.group(2).replace("\\", "\\\\")));
    }

    private static int ordinal(ConfigValue given) throws IOException {
        try {
            return Integer.parseInt(SettingsFile.strip(given.getValue()));
        } catch (NumberFormatException e) {
            throw new IOException(given.getLocation() + ": " + given.getName() + " is not a number", e);
        }
    }

    private static void warnOfSpaceInSecret(ConfigValue setting) {
        String value = setting.getValue();
        if (EffectiveConfig.isSecret(setting.getName())
                && !SettingsFile.strip(value).equals(value)) {
            LOG.warnf(
                    "A secret ends with a space, which counts as part of it: key=%s location=%s",
                    setting.getName(), setting.getLocation());
        }
    }
}
