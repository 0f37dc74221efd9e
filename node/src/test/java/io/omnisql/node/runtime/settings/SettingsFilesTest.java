package io.omnisql.node.runtime.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people save them. The services are discovered, as in a node. */
class SettingsFilesTest {
    private static final String CLEAN = """
            omnisql.node.location=Zürich
            config_ordinal=270
            omnisql.node.data-folder=no such folder
            omnisql.sql.port=1
            omnisql.http.port=2
            omnisql.peer.port=3
            omnisql.reader.members=a:1,\\
              b:2
            """;

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private SmallRyeConfig load(String locations) {
        environment.put("SMALLRYE_CONFIG_LOCATIONS", locations);
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDiscoveredSources()
                .addDiscoveredConverters()
                .withConverter(Duration.class, 200, new DurationConverter())
                .withSources(new EnvConfigSource(Map.copyOf(environment), 400))
                .withMapping(NodeConfig.class)
                .build();
    }

    private SmallRyeConfig load(String text, Charset encoding) throws IOException {
        return load(Files.writeString(folder.resolve("node.properties"), text, encoding)
                .toString());
    }

    private NodeConfig with(String lines) throws IOException {
        return load(CLEAN + lines, UTF_8).getConfigMapping(NodeConfig.class);
    }

    private static void assertClean(SmallRyeConfig config) {
        assertThat(EffectiveConfig.print(config).lines())
                .contains(
                        "omnisql.node.location=Zürich",
                        "omnisql.node.data-folder=no such folder",
                        "omnisql.reader.members=a:1,b:2");
        assertThat(config.getConfigValue("omnisql.sql.port").getSourceOrdinal()).isEqualTo(270);
    }

    static Stream<Arguments> variants() {
        return Stream.of(
                Arguments.of(CLEAN, UTF_8),
                Arguments.of("\uFEFF" + CLEAN, UTF_8),
                Arguments.of("\uFEFF" + CLEAN.replace("\n", "\r\n"), UTF_16LE),
                Arguments.of(CLEAN, UTF_16),
                Arguments.of(CLEAN.replace("\n", "\r"), UTF_8),
                Arguments.of(CLEAN, ISO_8859_1),
                Arguments.of(CLEAN.replace("\n", " \t\r\n"), UTF_8),
                Arguments.of(CLEAN.replace("\n", "\u00A0\n"), UTF_8));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("variants")
    void everyEditorGivesTheSameSettings(String text, Charset encoding) throws IOException {
        assertClean(load(text, encoding));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "it's \"b\"", "a, b", "100%", "a%20b", "#1?", "[a]", "a\\b", "a:b", "a+b", "$$${a}"})
    void fileMayBeInAnyFolder(String name) throws IOException {
        Path file = Files.createDirectory(folder.resolve(name)).resolve("node.properties");

        assertClean(load(Files.writeString(file, CLEAN).toString()));
    }

    @Test
    void locationsMayBeUrisFoldersAndLists() throws IOException {
        Path inner = Files.createDirectory(folder.resolve("a b"));
        Path file = Files.writeString(inner.resolve("node.properties"), "\uFEFF" + CLEAN);

        for (Object locations : List.of(file.toUri(), file.toUri().getRawPath(), inner, "none.properties, " + file)) {
            assertClean(load(locations.toString()));
        }
    }

    @Test
    void unusableFileIsRefusedWithTheCause() throws IOException {
        Path misnamed = Files.writeString(folder.resolve("node.properties.txt"), CLEAN);

        assertThatThrownBy(() -> load(misnamed.toString()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("does not end in .properties");
        assertThatThrownBy(() -> load(CLEAN, Charset.forName("UTF-32")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("node.properties is not text");
        assertThatThrownBy(() -> with("omnisql.node.data-folder=C:\\users"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("Write a backslash as");
        assertThatThrownBy(() -> with("omnisql.sql.prot=1")).hasMessageContaining("node.properties:9");
    }

    @Test
    void environmentVariablesLoseTheirSpacesToo() throws IOException {
        environment.put("OMNISQL_NODE_LOCATION", "Bern \r");

        assertThat(with("").node().location()).isEqualTo("Bern");
    }

    @Test
    void secretsAndLogFormatsKeepTheirSpaces() throws IOException {
        SmallRyeConfig config = load(CLEAN + """
                quarkus.tls.a.key-store.p12.password=one\s
                quarkus.tls.b.key-store.p12.password=two\\\s
                omnisql.postgres.parameters.log_line_prefix=%m\s
                """, UTF_8);

        assertThat(config.getValue("quarkus.tls.a.key-store.p12.password", String.class))
                .isEqualTo("one ");
        assertThat(config.getValue("quarkus.tls.b.key-store.p12.password", String.class))
                .isEqualTo("two ");
        assertThat(config.getConfigMapping(NodeConfig.class).postgres().parameters())
                .containsEntry("log_line_prefix", "%m ");
    }

    @Test
    void dataFolderWhoseNameEndsWithASpaceIsStillFound() throws IOException {
        Files.createDirectory(folder.resolve("data"));
        Path created = Files.createDirectory(folder.resolve("data "));
        Files.createFile(created.resolve("identity.json"));

        assertThat(with("omnisql.node.data-folder=" + created).node().dataFolder())
                .hasValue(created);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"/my data\"", "'/my data'", "~/data"})
    void pathInTheSyntaxOfAShellIsRefused(String path) {
        assertThatThrownBy(() -> with("omnisql.node.data-folder=" + path))
                .hasMessageContainingAll("omnisql.node.data-folder", "without quotes and without ~");
    }
}
