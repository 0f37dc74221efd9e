package io.omnisql.node.runtime.settings;

import io.omnisql.base.file.SettingsFile;
import io.omnisql.base.health.Warning;
import io.omnisql.base.settings.ParameterCatalog;
import io.omnisql.base.settings.ParameterValue;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    private static final Pattern SQL_KEY = Pattern.compile("omnisql\\.bootstrap\\.sql(\\[\\d+])?");

    /** The variables of our other programs and scripts, and those that Kubernetes names after a Service. */
    private static final Pattern FOREIGN_VARIABLE = Pattern.compile(
            "OMNISQL_(JAVA_OPTS|DATA|PORT_OFFSET|SCRIPTS|SCRIPT_NAME|(READY|APPLICATION)_SECONDS|IMPORT_SOURCE"
                    + "|PREFIX|TAG|BUILDER|NODE_\\d+_URL|(CLIENT|ROUTER|OPERATOR|TEST|E2E|CI)_.*)"
                    + "|.*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_TCP.*)");

    /** The variables for the keys of {@link NodeConfig}. An asterisk stands for a name or an index. */
    private static final Pattern KNOWN_VARIABLE =
            Pattern.compile(ConfigClass.configClass(NodeConfig.class).getProperties().keySet().stream()
                    .map(key -> key.contains("*")
                            ? SettingsFile.variableName(key.substring(0, key.indexOf('*') - 1)) + "(_.+)?"
                            : SettingsFile.variableName(key))
                    .collect(Collectors.joining("|")));

    private SettingsReview() {}

    /** The warnings about the files, the parameters and the environment variables of these settings. */
    public static List<Warning> of(SmallRyeConfig config) {
        List<SettingsFile> files = SettingsFiles.of(config.getConfigSources()).toList();
        Stream<String> doubts = Stream.concat(files.stream().flatMap(SettingsReview::lines), parameters(config));
        return Stream.concat(doubts.map(message -> new Warning(DOUBTFUL, message)), variables(config, files))
                .toList();
    }

    /** No error, because any program can set a variable with our prefix. A Service's port has the form tcp://address. */
    private static Stream<Warning> variables(SmallRyeConfig config, List<SettingsFile> files) {
        return StreamSupport.stream(
                        config.getConfigSources(EnvConfigSource.class).spliterator(), false)
                .flatMap(environment -> environment.getPropertyNames().stream()
                        .filter(name ->
                                !String.valueOf(environment.getValue(name)).startsWith("tcp://")))
                .filter(name -> name.startsWith("OMNISQL_")
                        && !KNOWN_VARIABLE.matcher(name).matches()
                        && !FOREIGN_VARIABLE.matcher(name).matches()
                        && !SettingsFiles.isInExpression(name, files))
                .sorted()
                .map(name -> new Warning(
                        IGNORED,
                        "The environment variable " + name + " is no setting of a node. Correct or remove it"));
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
