package io.omnisql.node.cluster;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.admin.Readiness;
import io.omnisql.node.TestCertificate;
import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** The node with files as people save them, in a folder with an awkward name. */
@Tag("long")
class SavedSettingsIT {
    private static final int WRONG_SETTINGS = 78;

    @TempDir
    Path temporary;

    private Path folder = Path.of("");

    @BeforeEach
    void createFolder() throws IOException {
        folder = Files.createDirectory(temporary.resolve("Jo's \"DB\", 100%"));
    }

    /** Saves the text with a byte order mark, trailing spaces and CRLF. */
    private String save(String name, String text, Charset encoding) throws IOException {
        return Files.writeString(folder.resolve(name), "\uFEFF" + text.replace("\n", "  \r\n"), encoding)
                .toString();
    }

    private TestNode node() throws IOException {
        return new TestNode(1, Files.createDirectory(folder.resolve("data")));
    }

    @Test
    void nodeStartsWithFilesFromWindows() throws Exception {
        TestCertificate tls = TestCertificate.of(temporary, "sql", "localhost");
        TestNode node = node();
        String settings = """
                omnisql.bootstrap.sql=CREATE TABLE city AS SELECT 'Zürich'
                omnisql.bootstrap.members=127.0.0.1:%d
                omnisql.bootstrap.password-file=%s
                omnisql.sql.tls-configuration-name=sql
                quarkus.tls.sql.key-store.pem.0.cert=%s
                quarkus.tls.sql.key-store.pem.0.key=%s
                """.formatted(
                        node.peerPort(),
                        save("password", TestCluster.PASSWORD + "\n", UTF_8),
                        save("tls.crt", Files.readString(tls.certFile()), UTF_8),
                        save("tls.key", Files.readString(tls.keyFile()), UTF_8));
        node.set("SMALLRYE_CONFIG_LOCATIONS", save("node.properties", settings, UTF_8));
        node.set("OMNISQL_BOOTSTRAP_NONCE", "once");
        node.set("OMNISQL_CLUSTER_ID", "");
        Path peerSecret = folder.resolve("peer-secret");
        save(peerSecret.getFileName().toString(), TestNode.PEER_SECRET, UTF_8);

        node.start();
        try {
            Awaitility.await()
                    .atMost(TestCluster.TIMEOUT)
                    .failFast(() ->
                            assertThat(node.isRunning()).as(node.logTail()).isTrue())
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> assertCity(node));
            assertThat(node.logFile()).content(UTF_8).containsOnlyOnce(peerSecret + " has a byte order mark");
        } finally {
            node.kill();
        }
    }

    @Test
    void statusShowsEachDifferenceBetweenTheFilesAndTheNode() throws Exception {
        TestCertificate tls = TestCertificate.of(temporary, "sql", "localhost");
        Path file = temporary.resolve("node.properties");
        String clean = """
                omnisql.sql.tls-configuration-name=sql
                quarkus.tls.sql.key-store.pem.0.cert=%s
                quarkus.tls.sql.key-store.pem.0.key=%s
                quarkus.tls.sql.reload-period=2s
                omnisql.postgres.parameters.search_path = '"$user", public'  # as in postgresql.conf
                omnisql.postgres.parameters.shared_preload_libraries = 'auto_explain'
                """.formatted(tls.certFile(), tls.keyFile());
        String mistakes = """
                omnisql.node.location=north # a zone
                omnisql.postgres.parameters.auto_explain.log_min_duraton=1s
                omnisql.postgres.parameters.auto_explain.log_format=jason
                """;
        Files.writeString(file, clean + mistakes);

        try (var cluster = TestCluster.start(temporary, 1, Map.of("SMALLRYE_CONFIG_LOCATIONS", file.toString()))) {
            TestNode node = cluster.leader();
            assertThat(cluster.query("SHOW search_path")).containsExactly("\"$user\", public");
            awaitWarnings(node, "node.properties:7", "auto_explain.log_format, auto_explain.log_min_duraton");

            String certificate = Files.readString(tls.certFile());
            Files.writeString(tls.certFile(), "no certificate");
            Files.writeString(file, clean + "omnisql.postgres.parameters.shared_buffers=48MB\nomnisql.sql.timeout=9s");
            awaitWarnings(node, "certificate_refused", "restarts: shared_buffers", "omnisql.sql.timeout");
            assertThat(node.get("/q/metrics")).contains("omnisql_warnings{kind=\"restart_pending\"} 2.0");

            Files.writeString(tls.certFile(), certificate);
            Files.writeString(file, clean + "omnisql.postgres.parameters.work_mem=much\nomnisql.sql.timout=9s");
            awaitWarnings(node, "parameters_refused", "settings_refused");
            assertThat(node.isReady()).isTrue();
        }
    }

    /** Waits until the node has exactly one warning with each of these texts. */
    private static void awaitWarnings(TestNode node, String... texts) {
        Awaitility.await().atMost(TestCluster.TIMEOUT).untilAsserted(() -> {
            var warnings = Readiness.of(new ObjectMapper().readTree(node.get(Readiness.PATH)))
                    .warnings();
            assertThat(warnings).hasSameSizeAs(texts).asString().contains(texts);
        });
    }

    private static void assertCity(TestNode node) throws SQLException {
        try (Connection client = node.connect(TestCluster.ROLE, TestCluster.DATABASE, Map.of("sslmode", "require"))) {
            assertThat(TestCluster.query(client, "TABLE city")).containsExactly("Zürich");
        }
    }

    @Test
    void certificateInUtf16IsRefusedWithItsKey() throws IOException {
        TestNode node = node();
        node.set("QUARKUS_TLS_TRUST_STORE_PEM_CERTS", "../ca.crt");
        save("ca.crt", "-----BEGIN CERTIFICATE-----\n", UTF_16LE);

        assertRefused(node.run(), "quarkus.tls.trust-store.pem.certs", "encoded in UTF-16");
    }

    @Test
    void wrongLineIsRefusedWithItsPlace() throws IOException {
        TestNode node = node();
        node.set("SMALLRYE_CONFIG_LOCATIONS", save("node.properties", "\nomnisql.insecure=true # for now\n", UTF_8));

        assertRefused(node.run(), "node.properties:2", "followed by a comment");
    }

    @Test
    void switchThatIsNeitherTrueNorFalseIsRefused() throws IOException {
        TestNode node = node();
        node.set("OMNISQL_SQL_TLS_REQUIRED", "ture");

        assertRefused(node.run(), "omnisql.sql.tls-required", "a switch is true or false");
    }

    @Test
    void missingSettingsFileIsRefusedByName() throws IOException {
        TestNode node = node();
        node.set("SMALLRYE_CONFIG_LOCATIONS", "my node.properties");

        assertRefused(node.run(), "'my node.properties' does not exist");
        assertRefused(node.run("print-config"), "'my node.properties' does not exist");
    }

    private static void assertRefused(Program.Result result, String... words) {
        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains(words).doesNotContain("\tat ");
    }
}
