package io.omnisql.node.runtime.settings;

import io.omnisql.base.settings.ParameterCatalog;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Follows the settings files, with the precedence and the expressions of the start. Used by one thread. */
public final class SettingsSources {
    private static final int CONVERTER_PRIORITY = 200;

    private final List<ConfigSource> sources = new ArrayList<>();
    private final List<String> profiles;
    private boolean isChanging;

    /** Begins with the files as they were when the process started. */
    public SettingsSources(SmallRyeConfig started) {
        started.getConfigSources().forEach(sources::add);
        profiles = started.getProfiles().reversed();
    }

    /** Returns true once after each change of a file, when two calls have found the same text: an editor may still be writing. */
    public boolean poll() throws IOException {
        boolean isStable = true;
        for (int i = 0; i < sources.size(); i++) {
            if (sources.get(i) instanceof SettingsFiles.Source known) {
                sources.set(i, known.readAgain());
                isStable &= sources.get(i).equals(known);
                isChanging |= !isStable;
            }
        }
        if (!isChanging || !isStable) {
            return false;
        }
        isChanging = false;
        return true;
    }

    /** PostgreSQL's parameters at the last poll, unchecked. Throws {@link IllegalArgumentException} for an expression without a value. */
    public Map<String, String> parameters() {
        SmallRyeConfig config = values();
        Map<String, String> parameters = new HashMap<>();
        for (String key : config.getPropertyNames()) {
            if (key.startsWith(ParameterCatalog.KEY_PREFIX)) {
                String value = config.getConfigValue(key).getValue();
                if (value == null) {
                    throw new IllegalArgumentException(key + ": an expression has no value");
                }
                parameters.put(
                        key.substring(ParameterCatalog.KEY_PREFIX.length()).replace("\"", ""), value);
            }
        }
        return parameters;
    }

    /** All settings at the last poll, unchecked. */
    SmallRyeConfig values() {
        return builder().build();
    }

    /**
     * The settings of the last poll, as a node would read them at its start. Throws {@code ConfigValidationException} or
     * {@link IllegalArgumentException} if it would refuse them.
     */
    public NodeConfig mapped() {
        SettingsFiles.check(sources);
        SettingsFiles.checkExpressions(values());
        return builder()
                .withConverter(Duration.class, CONVERTER_PRIORITY, new DurationConverter())
                .withConverter(Path.class, CONVERTER_PRIORITY, new PathSetting())
                .withConverter(Boolean.class, CONVERTER_PRIORITY, new SwitchSetting())
                .withMapping(NodeConfig.class)
                .build()
                .getConfigMapping(NodeConfig.class);
    }

    private SmallRyeConfigBuilder builder() {
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withInterceptors(new Spaces())
                .withProfiles(profiles)
                .withSources(sources);
    }
}
