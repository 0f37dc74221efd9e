package io.omnisql.node.runtime.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.omnisql.base.health.Warning;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.ConfigValidationException;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        return unmapped().withMapping(NodeConfig.class).build();
    }

    private SmallRyeConfigBuilder unmapped() {
        return new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .addDiscoveredInterceptors()
                .addDiscoveredSources()
                .addDiscoveredConverters()
                .withConverter(Duration.class, 200, new DurationConverter())
                .withSources(new EnvConfigSource(Map.copyOf(environment), 400));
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

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r", " \t\r\n", "\u00A0\n"})
    void byteOrderMarkAndLineEndsChangeNoSetting(String end) throws IOException {
        assertClean(load(CLEAN.replace("\n", end), UTF_8));
        assertClean(load("\uFEFF" + CLEAN.replace("\n", end), UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-UTF-16LE-BOM", "UTF-16", "ISO-8859-1"})
    void otherEncodingIsRefusedWithTheFileAndTheLine(Charset encoding) {
        assertThatThrownBy(() -> load(CLEAN, encoding))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageEndingWith("node.properties:1: the text is not UTF-8; save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            omnisql.sql.prot=hidden                | does not map
            quarkus.http.ssl-prot=hidden           | Quarkus has no such key
            quarkus.htp.ssl-port=hidden            | Quarkus has no such key
            quarkus.tls.a.key-store.p12.pw=hidden  | Quarkus has no such key
            %prod.quarkus.log.levl=hidden          | Quarkus has no such key
            quarkus.http.ssl.client-auth=hidden    | fixed when the node is built
            omnisq.backup.location=/hidden         | does not begin with omnisql.
            Omnisql.sql.timeout=1s                 | does not begin with omnisql.
            OMNISQL_SQL_TIMEOUT=1s                 | does not begin with omnisql.
            export omnisql.sql.timeout=1s          | does not begin with omnisql.
            work_mem = 8MB                         | does not begin with omnisql.
            ; hidden                               | does not begin with omnisql.
            hidden                                 | does not begin with omnisql.
            omnisql.sql.tls-required=true # hidden | followed by a comment
            quarkus.tls.trust-all=False#hidden     | followed by a comment
            omnisql.node.data-folder=C:\\users     | Write a backslash as
            """)
    void wrongLineIsRefusedWithItsPlaceAndWithoutItsValue(String line, String cause) {
        assertThatThrownBy(() -> with(line + "\r\n"))
                .isInstanceOfAny(ConfigurationException.class, ConfigValidationException.class)
                .hasMessageContainingAll("node.properties:9", cause)
                .hasMessageNotContaining("hidden");
    }

    /** Those of the manual, the command line and the operator. */
    @Test
    void keysOfQuarkusAreAccepted() throws IOException {
        assertClean(load(CLEAN + """
                quarkus.http.tls-configuration-name=sql
                quarkus.http.insecure-requests=disabled
                quarkus.http.ssl-port=8443
                quarkus.management.tls-configuration-name=sql
                quarkus.tls.sql.key-store.pem.0.cert=tls.crt
                quarkus.tls.sql.key-store.pem.0.key=tls.key
                quarkus.tls.sql.trust-store.pem.certs=a.crt,b.crt
                quarkus.tls."a.b".trust-store.pem.certs[0]=a.crt
                quarkus.tls.trust-store.pem.certs=a.crt
                quarkus.tls.sql.protocols=TLSv1.3,TLSv1.2
                quarkus.tls.sql.reload-period=1m
                quarkus.log.file.enabled=true
                quarkus.log.file.path=node.log
                quarkus.log.console.json.enabled=true
                quarkus.log.category."io.omnisql".level=DEBUG
                %prod.quarkus.log.level=WARN
                quarkus.vertx.event-loops-pool-size=4
                """, UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ture", "yes # why", "\"true\""})
    void switchThatIsNeitherTrueNorFalseIsRefused(String value) {
        assertThatThrownBy(() -> with("omnisql.insecure=" + value))
                .hasMessageContainingAll("omnisql.insecure", "a switch is true or false");

        environment.put("OMNISQL_LOGGING_JSON", value);
        assertThatThrownBy(() -> with("")).hasMessageContainingAll("omnisql.logging.json", "a switch is true or false");
    }

    @ParameterizedTest
    @CsvSource({"omnisql.insecure, ture", "omnisql.admin.port, abc", "%prod.omnisql.timing.tick, soon"})
    void wrongValueIsFoundInItsFile(String key, String value) throws IOException {
        environment.put("SMALLRYE_CONFIG_PROFILE", "prod");
        Throwable refused = catchThrowable(() -> with(key + "=" + value));

        assertThat(SettingsFiles.places(unmapped().build(), refused.getMessage()))
                .containsExactly("node.properties:9 sets " + SettingsFiles.withoutProfile(key));
    }

    @Test
    void onlyValuesInEffectHaveAPlace() throws IOException {
        environment.put("OMNISQL_SQL_PORT", "4");

        assertThat(SettingsFiles.places(
                        load(CLEAN, UTF_8), "omnisql.sql.port, omnisql.node.id: see omnisql.peer.port."))
                .containsExactly("node.properties:6 sets omnisql.peer.port");
    }

    @Test
    void variablesOfKubernetesAndOfOtherProgramsDoNotStopTheStart() throws IOException {
        environment.putAll(Map.of(
                "OMNISQL_INSECURE", "true",
                "OMNISQL_LOGGING_JSON", "false",
                "OMNISQL_SERVICE_HOST", "10.0.0.1",
                "OMNISQL_RW_PORT", "tcp://10.0.0.1:5432",
                "OMNISQL_RW_PORT_5432_TCP_PROTO", "tcp",
                "OMNISQL_CLUSTER_MEMBERS_1", "a:1",
                "OMNISQL_BOOTSTRAP_SQL", "SELECT 1",
                "OMNISQL_POSTGRES_PARAMETERS_WORK_MEM", "8MB",
                "OMNISQL_JAVA_OPTS", "-Xmx1g",
                "OMNISQL_DATA", "data"));

        SmallRyeConfig config = load(CLEAN, UTF_8);

        assertThat(config.getConfigMapping(NodeConfig.class).insecure()).isTrue();
        assertThat(SettingsReview.of(config)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"OMNISQL_SQL_TLS_REQUIERD", "OMNISQL_BAKUP_LOCATION", "OMNISQL_SQL_PORTS", "OMNISQL_ADMN_PORT"})
    void unknownVariableGivesAWarning(String name) throws IOException {
        environment.put(name, "hidden");

        assertThat(SettingsReview.of(load(CLEAN, UTF_8)))
                .containsExactly(new Warning(
                        SettingsReview.IGNORED,
                        "The environment variable " + name + " is no setting of a node. Correct or remove it"));
    }

    @Test
    void variableInAnExpressionGivesNoWarning() throws IOException {
        environment.put("OMNISQL_ZONE", "a");

        assertThat(SettingsReview.of(load(CLEAN + "omnisql.cluster.id=${OMNISQL_ZONE}", UTF_8)))
                .isEmpty();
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
    void fileWithAnotherEndingIsRefused() throws IOException {
        Path misnamed = Files.writeString(folder.resolve("node.properties.txt"), CLEAN);

        assertThatThrownBy(() -> load(misnamed.toString()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("does not end in .properties");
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
