package io.omnisql.client.load;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.file.TextFile;
import io.omnisql.base.settings.SettingException;
import io.omnisql.base.settings.Settings;
import io.omnisql.client.connection.ReadLevel;
import io.omnisql.client.connection.SessionSettings;
import io.omnisql.client.connection.SessionSettings.LevelBy;
import io.omnisql.client.connection.SessionSettings.Reconnect;
import io.omnisql.client.connection.SessionSettings.WriteRetry;
import io.omnisql.client.connection.Target;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/** Reads a load profile from a properties file. config/client-1.properties describes every key. */
public final class ProfileFile {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern TRAILING_SPACES = Pattern.compile("\\h+$", Pattern.MULTILINE);
    private static final int CONNECTIONS_MAX = 10_000;
    private static final int KEYS_MAX = 10_000_000;
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final int PHASES_MAX = 1000;

    private final String fileName;
    private final ProfileSource source;
    private final Settings values;

    private ProfileFile(String fileName, ProfileSource source) {
        this.fileName = fileName;
        this.source = source;
        this.values = new Settings("", source::find);
    }

    /**
     * Reads the file.
     *
     * @param environment environment variables that override keys, as from {@link System#getenv()}
     * @throws SettingException if the file or a value is missing or wrong, or if a key has two values
     */
    public static LoadProfile read(Path file, Map<String, String> environment) {
        SettingsFile properties;
        try {
            // No value of a profile ends with a space, so every backslash before trailing spaces continues its line.
            String text = TRAILING_SPACES.matcher(readText("profile", file)).replaceAll("");
            properties = SettingsFile.parse(file.toString(), text);
        } catch (IOException error) {
            throw new SettingException("profile", "not a properties file: " + error.getMessage());
        }
        String fileName = file.getFileName().toString().replaceFirst("\\.properties$", "");
        var reader = new ProfileFile(fileName, new ProfileSource(properties.values(), environment));
        LoadProfile profile = reader.checkedProfile(properties);
        for (SettingsFile.Line line : properties.lines()) {
            Optional<String> contradiction = properties.contradiction(line);
            if (contradiction.isPresent()) {
                throw new SettingException(properties.place(line) + " (" + line.key() + ")", contradiction.get());
            }
        }
        return profile;
    }

    /** An error names the line of its key, unless the value comes from the environment. */
    private LoadProfile checkedProfile(SettingsFile file) {
        try {
            LoadProfile profile = profile();
            values.refuseUnknown(source.keys());
            return profile;
        } catch (SettingException error) {
            List<SettingsFile.Line> inEffect = file.lines().stream()
                    .filter(line -> !source.isOverridden(line.key()))
                    .toList();
            throw SettingException.located(error, new SettingsFile(file.name(), inEffect));
        }
    }

    private LoadProfile profile() {
        String name = values.text("name", fileName);
        if (!NAME.matcher(name).matches()) {
            throw values.wrong("name", name, "letters, digits, dots, dashes and underscores");
        }
        String location = values.text("location", "unknown");
        SessionSettings session = session();
        return new LoadProfile(
                name,
                location,
                session,
                phases(),
                values.integer("connections", 16, 1, CONNECTIONS_MAX),
                start(),
                values.integer("keys", 10_000, 1, KEYS_MAX),
                values.integer("value.bytes", 64, 1, VALUE_BYTES_MAX),
                values.integer("seed", 1L, Long.MIN_VALUE, Long.MAX_VALUE),
                values.duration("drain.timeout", Duration.ofSeconds(10)),
                values.path("output", "results/" + name),
                effective(session));
    }

    private SessionSettings session() {
        return new SessionSettings(
                targets(),
                values.choice("reconnect", Reconnect.NEXT),
                values.choice("read.level", ReadLevel.LINEARIZABLE),
                values.durationOrZero("read.max-staleness"),
                values.choice("read.level.by", LevelBy.SET),
                values.duration("request.timeout", Duration.ofSeconds(10)),
                values.choice("write.retry", WriteRetry.NEVER),
                values.duration("write.retry.timeout", Duration.ofSeconds(60)));
    }

    /** Shows the targets without their passwords. */
    private SequencedMap<String, String> effective(SessionSettings session) {
        SequencedMap<String, String> effective = values.effective();
        effective.put("targets", session.targets().toString());
        return effective;
    }

    private List<Target> targets() {
        List<String> addresses = Settings.items(values.secret("targets").orElseThrow(() -> values.missing("targets")));
        List<String> labels =
                values.optional("targets.names").map(Settings::items).orElse(List.of());
        if (!labels.isEmpty() && labels.size() != addresses.size()) {
            throw new SettingException("targets.names", labels.size() + " names for " + addresses.size() + " targets");
        }
        String user = values.optional("user").orElse(null);
        String password = password().orElse(null);
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            Target target = target(addresses.get(i)).withLogin(user, password);
            targets.add(labels.isEmpty() ? target : target.named(labels.get(i)));
        }
        return targets;
    }

    private static Target target(String address) {
        try {
            return Target.parse(address);
        } catch (IllegalArgumentException error) {
            throw new SettingException("targets", String.valueOf(error.getMessage()));
        }
    }

    private Optional<String> password() {
        Optional<String> password = values.secret("password");
        Optional<Path> file = values.path("password.file");
        return password.or(
                () -> file.map(path -> readText("password.file", path).strip()));
    }

    private List<Phase> phases() {
        List<Phase> phases = new ArrayList<>();
        for (int number = 1; isPhase(number) && number <= PHASES_MAX; number++) {
            String prefix = "phase." + number;
            phases.add(new Phase(
                    values.requiredDuration(prefix + ".duration"),
                    values.number(prefix + ".requests-per-second", 0, Phase.REQUESTS_PER_SECOND_MAX),
                    values.number(prefix + ".read-ratio", 0, 1)));
        }
        if (phases.isEmpty()) {
            throw new SettingException("phase.1.duration", "is missing: a profile has at least one phase");
        }
        return phases;
    }

    private boolean isPhase(int number) {
        String prefix = "phase." + number;
        return values.has(prefix + ".duration")
                || values.has(prefix + ".requests-per-second")
                || values.has(prefix + ".read-ratio");
    }

    private Start start() {
        String text = values.text("start", "now");
        if (text.equals("now")) {
            return new Start.AtOnce();
        }
        if (text.equals("with-clients")) {
            return new Start.WithClients(
                    values.required("start.run"),
                    values.integer("start.clients", 2, 1, 10_000),
                    values.duration("start.timeout", Duration.ofMinutes(1)));
        }
        try {
            return new Start.At(Instant.parse(text));
        } catch (DateTimeParseException error) {
            throw values.wrong("start", text, "now, with-clients, or an instant such as 2026-01-31T12:00:00Z");
        }
    }

    /** An error starts with {@code key}. */
    private static String readText(String key, Path file) {
        try {
            return TextFile.read(file);
        } catch (NoSuchFileException error) {
            throw new SettingException(key, "there is no such file: " + file);
        } catch (IOException error) {
            throw new SettingException(key, file + " cannot be read: " + error);
        }
    }
}
