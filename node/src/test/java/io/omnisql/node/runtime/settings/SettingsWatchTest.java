package io.omnisql.node.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.server.PostgresParameters;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every line takes effect as its author means it, or is reported. */
class SettingsWatchTest {
    private static final String REQUIRED = """
            omnisql.sql.port=1
            omnisql.http.port=2
            omnisql.peer.port=3
            """;

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>(Map.of("OMNISQL_NODE_DATA_FOLDER", "unused"));
    private final Map<String, String> stored = new HashMap<>();

    private Path save(String lines) throws IOException {
        return Files.writeString(folder.resolve("node.properties"), REQUIRED + lines);
    }

    private SmallRyeConfig load(String lines) throws IOException {
        environment.put("SMALLRYE_CONFIG_LOCATIONS", save(lines).toString());
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDiscoveredSources()
                .addDiscoveredConverters()
                .withConverter(Duration.class, 200, new DurationConverter())
                .withSources(new EnvConfigSource(Map.copyOf(environment), 300))
                .withMapping(NodeConfig.class)
                .build();
    }

    private SettingsWatch start(String lines) throws IOException {
        return new SettingsWatch(load(lines), ClusterSettings::of, () -> stored);
    }

    /** A change counts at the second check. */
    private static List<String> warnings(SettingsWatch watch) {
        watch.check();
        watch.check();
        return watch.warnings().stream()
                .map(warning -> warning.kind() + ": " + warning.message())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            omnisql.sql.port=4                                               | node.properties:1 (omnisql.sql.port): line 4 gives the same key
            omnisql.backup.location                                          | has no = and no value
            omnisql.node.location=hidden # a zone                            | a comment or quotes are part
            omnisql.node.location="hidden"                                   | quotes are part of the value
            omnisql.node.location = ‘hidden’                                 | quotes are part of the value
            omnisql.node.location=hidden\\⏎omnisql.insecure=true             | the next setting is part of the value
            omnisql.postgres.parameters.search_path='hidden', 'public'       | search_path includes its quotes
            omnisql.postgres.parameters.search_path="hidden, public"         | search_path includes its quotes
            omnisql.postgres.parameters.search_path='hidden,\u00A0public'   | an invisible character
            omnisql.postgres.parameters.cluster_name='hidden                 | cluster_name includes its quotes
            omnisql.postgres.parameters.cluster_name='hidden\\n'             | cluster_name includes its quotes
            omnisql.postgres.parameters.log_line_prefix=%m # hidden          | log_line_prefix includes its quotes or its comment
            omnisql.postgres.parameters.jit=on⏎omnisql.postgres.parameters.JIT=off | line 5 gives the same key
            """)
    void mistakeIsReportedWithoutTheValue(String lines, String report) throws IOException {
        assertThat(SettingsReview.of(load(lines.replace('⏎', '\n'))))
                .extracting(Warning::message)
                .singleElement()
                .asString()
                .contains(report)
                .doesNotContain("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# a comment \\\n! another\n\n \t\n",
                "omnisql.sql.port = 1 ",
                "zone=a\nomnisql.node.location=${zone}",
                "%test.omnisql.sql.port=4",
                "omnisql.node.location=rack \\#1, a#b, c:\\\\d, \\u00fc",
                "omnisql.backup.location=s3://bucket/folder",
                "omnisql.backup.location=",
                "omnisql.sql.tls-required=off\nomnisql.insecure=Yes",
                "omnisql.reader.members=a:1,\\\n  b:2",
                "omnisql.bootstrap.sql=SET omnisql.timeout = 1 ; SELECT 5 # 3",
                "omnisql.postgres.parameters.search_path=\"$user\""
            })
    void correctLinesAreNotReported(String lines) throws IOException {
        assertThat(SettingsReview.of(load(lines))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"server-1", "server-2", "server-3", "server-new"})
    void filesOfTheLocalClusterAreNotReported(String name) throws IOException {
        String lines = Files.readString(Path.of("../config", name + ".properties"));

        assertThat(SettingsReview.of(load(lines.replaceAll("(?m)^omnisql\\.(sql|http|peer)\\.port.*", ""))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            search_path = '"$user", public'            | "$user", public
            log_line_prefix = '%m [%p] '   # ${it}'s \\ | ~%m [%p] ~
            log_line_prefix='%m\\t#'                   | ~%m\t#~
            cluster_name = 'Jo''s \\'a\\\\b\\' \\303\\274ß' | Jo's 'a\\b' üß
            cluster_name = '${omnisql.sql.port}'       | 1
            cluster_name=\\'a\\\\'b'                   | a'b
            cluster_name=Jo's                          | Jo's
            work_mem = '8MB'                           | 8MB
            jit = true # for reports                   | true
            work_mem = 8MB\t# for reports              | 8MB
            """)
    void parameterMeansWhatItMeansInPostgresqlConf(String line, String value) throws IOException {
        SmallRyeConfig config = load("omnisql.postgres.parameters." + line + "\r\nomnisql.node.location=next");
        NodeConfig node = config.getConfigMapping(NodeConfig.class);

        assertThat(PostgresParameters.checked(node.postgres().parameters()).values())
                .containsExactly(value);
        assertThat(node.node().location()).isEqualTo("next");
        assertThat(SettingsReview.of(config)).isEmpty();
    }

    @Test
    void dataFolderKeepsItsCommentAndIsReported() throws IOException {
        SmallRyeConfig config = load("config_ordinal=400\nomnisql.node.data-folder=data # on the large disk");

        assertThat(config.getConfigMapping(NodeConfig.class).node().dataFolder())
                .contains(Path.of("data # on the large disk"));
        assertThat(SettingsReview.of(config)).singleElement().asString().contains("comment", "rename that folder");
    }

    @Test
    void changedSettingNeedsARestartUntilItIsUndone() throws IOException {
        SettingsWatch watch = start("omnisql.node.location=a");

        save("omnisql.sql.timeout=5s");
        assertThat(warnings(watch))
                .containsExactly("restart_pending: These settings take effect when the node restarts:"
                        + " omnisql.node.location, omnisql.sql.timeout");

        save("# Only a comment and a default are new.\nomnisql.node.location = a\nomnisql.sql.timeout=30s");
        assertThat(warnings(watch)).isEmpty();
    }

    @Test
    void changesThatTheOperatorMakesWithoutARestartAreNotReported() throws IOException {
        stored.put("omnisql.postgres.version", "18");
        SettingsWatch watch = start("omnisql.bootstrap.members=a:1\nomnisql.bootstrap.nonce=n");

        save("omnisql.postgres.version=18\nomnisql.postgres.parameters.work_mem=1MB\nomnisql.reader.members=a:1");

        assertThat(warnings(watch)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "omnisql.sql.timout=5s",
                "omnisql.sql.timeout=soon",
                "omnisql.cluster.members.x=a:1",
                "a=\\u1",
                "omnisq.sql.timeout=5s",
                "omnisql.insecure=ture"
            })
    void changeWithWhichTheNodeWouldNotStartIsNoCallForARestart(String line) throws IOException {
        SettingsWatch watch = start("");

        save(line);
        assertThat(warnings(watch)).singleElement().asString().startsWith("settings_refused");

        save("");
        assertThat(warnings(watch)).isEmpty();
    }

    @Test
    void refusalEndsWhenTheFileThatASettingNamesIsRight() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "-----BEGIN X", StandardCharsets.UTF_16);
        SettingsWatch watch = start("");
        save("omnisql.admin.token-file=" + token);
        assertThat(warnings(watch)).singleElement().asString().startsWith("settings_refused");

        Files.writeString(token, "right");

        assertThat(warnings(watch)).singleElement().asString().startsWith("restart_pending");
    }

    @Test
    void missingFileIsReported() throws IOException {
        SettingsWatch watch = start("");

        Files.delete(save(""));

        assertThat(warnings(watch)).singleElement().asString().contains("settings_refused", "cannot be read");
    }

    @Test
    void settingThatTheDataOverrideIsReported() throws IOException {
        stored.put("omnisql.postgres.version", "18");

        assertThat(warnings(start("omnisql.postgres.version=17")))
                .singleElement()
                .asString()
                .contains("omnisql.postgres.version is ignored", "18");
    }

    @Test
    void changedFileThatIsReadOnlyAtTheStartNeedsARestart() throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), "old");
        SettingsWatch watch = start("""
                omnisql.peer.secret-file=FILE
                quarkus.tls.once.key-store.pem.0.cert=FILE
                quarkus.tls.again.key-store.pem.0.cert=FILE
                quarkus.tls.again.reload-period=1m
                """.replace("FILE", file.toString()));
        assertThat(warnings(watch)).isEmpty();

        Files.writeString(file, "new");

        assertThat(warnings(watch))
                .satisfiesExactly(
                        first -> assertThat(first).contains("restart_pending", "omnisql.peer.secret-file"),
                        second -> assertThat(second).contains("restart_pending", "quarkus.tls.once"));
    }
}
