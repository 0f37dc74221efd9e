package io.omnisql.node.runtime.settings;

import io.omnisql.base.health.Warning;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.SmallRyeConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Compares the node's own settings with what it runs. One thread calls {@link #check}; any thread reads the warnings. */
public final class SettingsWatch {
    /** The kind of a warning that a restart of the node ends. */
    public static final String RESTART_PENDING = "restart_pending";

    private static final Logger LOG = Logger.getLogger(SettingsWatch.class);

    /** A restart would change nothing: the node follows parameters, and needs the others only to find or create its cluster. */
    private static final Pattern NOT_FOR_A_RESTART = Pattern.compile(
            "omnisql\\.(postgres\\.parameters\\..*" + "|(bootstrap|reader)\\..*|cluster\\.(?!id$).*|node\\.id)");

    private final SettingsSources sources;
    private final SmallRyeConfig started;
    private final StartFiles startFiles;
    private final Consumer<NodeConfig> validation;
    private final Supplier<Map<String, String>> stored;
    private SmallRyeConfig current;
    private List<Warning> ofText;
    private boolean isRefused;
    private @Nullable String loggedCause;
    private volatile List<Warning> warnings = List.of();

    /**
     * Has no warnings before the first check.
     *
     * @param validation throws {@link IllegalArgumentException} if the node would not start with the settings
     * @param stored the values that the node takes from its data instead of its settings, by their keys
     */
    public SettingsWatch(SmallRyeConfig config, Consumer<NodeConfig> validation, Supplier<Map<String, String>> stored) {
        this.sources = new SettingsSources(config);
        this.started = sources.values();
        this.startFiles = new StartFiles(config);
        this.validation = validation;
        this.stored = stored;
        this.current = started;
        this.ofText = SettingsReview.of(started);
    }

    /** The result of the last check. Never blocks. */
    public List<Warning> warnings() {
        return warnings;
    }

    /** Reads the files again, and logs each new warning. */
    public void check() {
        List<Warning> found = new ArrayList<>();
        try {
            // The remedy for a refusal can be outside the text, such as a file that a setting names.
            if (sources.poll() || isRefused) {
                current = sources.values();
                ofText = Stream.concat(differences(), SettingsReview.of(current).stream())
                        .toList();
            }
            loggedCause = isRefused ? loggedCause : null;
            found.addAll(ofText);
        } catch (IOException e) {
            found.add(refusal("A settings file cannot be read", e.toString()));
        }

        startFiles
                .changed()
                .forEach(key -> found.add(new Warning(
                        RESTART_PENDING,
                        "The file of " + key + " has changed. The node reads it only when it starts")));
        new TreeMap<>(stored.get()).forEach((key, used) -> overridden(key, used).forEach(found::add));
        found.stream()
                .filter(warning -> !warnings.contains(warning))
                .forEach(warning ->
                        LOG.warnf("Check the settings: kind=%s message=%s", warning.kind(), warning.message()));
        warnings = List.copyOf(found);
    }

    private Stream<Warning> differences() {
        List<String> changed = Stream.of(started, current)
                .flatMap(config -> SettingsFiles.of(config.getConfigSources()))
                .flatMap(file -> file.values().keySet().stream())
                .map(SettingsFiles::withoutProfile)
                .filter(key -> key.startsWith("omnisql.") || key.startsWith("quarkus."))
                .filter(key -> !Objects.equals(value(started, key), value(current, key)))
                .distinct()
                .sorted()
                .toList();
        try {
            validation.accept(sources.mapped());
            isRefused = false;
        } catch (ConfigValidationException | IllegalArgumentException refused) {
            isRefused = true;
            String cause = refused.getMessage() + " places=" + SettingsFiles.places(current, refused.getMessage());
            return Stream.of(refusal("The changed settings are invalid", cause));
        }
        List<String> pending = changed.stream().filter(this::needsRestart).toList();
        return pending.isEmpty()
                ? Stream.empty()
                : Stream.of(new Warning(
                        RESTART_PENDING,
                        "These settings take effect when the node restarts: " + String.join(", ", pending)));
    }

    private boolean needsRestart(String key) {
        boolean isDone = key.startsWith("omnisql.restore.") && value(current, key) == null;
        return !NOT_FOR_A_RESTART.matcher(key).matches()
                && !isDone
                && !stored.get().containsKey(key);
    }

    /** Only a line of a file counts: nobody can correct the environment of a running node. */
    private Stream<Warning> overridden(String key, String used) {
        String source = current.getConfigValue(key).getSourceName();
        boolean isInFile = current.getConfigSource(source)
                .filter(SettingsFiles.Source.class::isInstance)
                .isPresent();
        String value = value(current, key);
        return value == null || value.equals(used) || !isInFile
                ? Stream.empty()
                : Stream.of(new Warning(
                        SettingsReview.IGNORED,
                        key + " is ignored, because the node's data have the value " + used + ". Correct the setting"));
    }

    /** The cause can contain any value, so only the log has it. */
    private Warning refusal(String fact, String cause) {
        if (!cause.equals(loggedCause)) {
            LOG.errorf("Settings refused. Correct them before the node restarts: cause=%s", cause);
            loggedCause = cause;
        }
        return new Warning("settings_refused", fact + ", so the node would not start again. Its log has the cause");
    }

    private static @Nullable String value(SmallRyeConfig config, String key) {
        String value = config.getConfigValue(key).getValue();
        return value == null || value.isEmpty() ? null : value;
    }
}
