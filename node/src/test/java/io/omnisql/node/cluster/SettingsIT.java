package io.omnisql.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.testkit.Program;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid settings end the program with exit code 78, after which systemd does not restart it. */
@Tag("long")
class SettingsIT {
    private static final int WRONG_SETTINGS = 78;

    @TempDir
    Path folder;

    private TestNode node() throws IOException {
        TestNode node = new TestNode(1, Files.createDirectory(folder.resolve("data")));
        node.set("OMNISQL_CLUSTER_MEMBERS_1", "127.0.0.1:" + node.peerPort());
        return node;
    }

    private Program.Result run(String settings, String... arguments) throws IOException {
        TestNode node = node();
        node.set(
                "SMALLRYE_CONFIG_LOCATIONS",
                Files.writeString(folder.resolve("node.properties"), settings).toString());
        return node.run(arguments);
    }

    @ParameterizedTest
    @CsvSource({
        "omnisql.sql.prot, 1",
        "quarkus.http.ssl-prot, 1",
        "quarkus.http.ssl-port, abc",
        "omnisql.sql.port, abc",
        "omnisql.postgres.programs-folder, ${UNDEFINED}/bin",
        "omnisql.insecure, ture",
        "omnisql.timing.tick, soon",
        "omnisql.cluster.accept-quorum, 7",
        "omnisql.snapshot.rate-kib, 1",
        "omnisql.log.retained-bytes, 1",
        "omnisql.postgres.parameters.fsync, off"
    })
    void invalidValueIsReportedBeforeFilesAreWritten(String key, String value) throws IOException {
        Program.Result result = run(key + "=" + value);

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains(key, "node.properties:1").doesNotContain("\tat ");
        assertThat(folder.resolve("data")).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "omnisql.sql.tls-required=true, omnisql.sql.tls-configuration-name",
        "omnisql.peer.tls-configuration-name=none, quarkus.tls.none"
    })
    void settingThatAnotherNeedsIsReportedBeforeFilesAreWritten(String line, String missing) throws IOException {
        Program.Result result = run(line);

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains(missing + ": ").doesNotContain("\tat ");
        assertThat(folder.resolve("data")).isEmptyDirectory();
    }

    @Test
    void peerPortNeedsACertificateOrASecret() throws IOException {
        TestNode node = node();
        node.set("OMNISQL_PEER_SECRET_FILE", ""); // Removes the setting.

        Program.Result result = node.run();

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains("omnisql.peer.secret-file: ").doesNotContain("\tat ");
        assertThat(folder.resolve("data")).isEmptyDirectory();
    }

    @Test
    void secretFileReadableByOtherUsersIsRefused() throws IOException {
        TestNode node = node();
        Path file = Files.writeString(folder.resolve("open-secret"), TestNode.PEER_SECRET);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        node.set("OMNISQL_PEER_SECRET_FILE", file.toString());

        Program.Result result = node.run();

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output())
                .contains("omnisql.peer.secret-file: every user")
                .doesNotContain(TestNode.PEER_SECRET);
    }

    @Test
    void missingPortIsReportedWithItsKey() throws IOException {
        TestNode node = node();
        node.set("OMNISQL_HTTP_PORT", ""); // Removes the setting.

        Program.Result result = node.run();

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains("omnisql.http.port").doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource({
        "omnisql.sql.execution-max, 5",
        "omnisql.postgres.allow-unlogged, maybe",
        "omnisql.postgres.programs-folder, ${UNDEFINED}/bin"
    })
    void printingTheSettingsRefusesALineThatWouldStopTheStart(String key, String value) throws IOException {
        Program.Result result = run(key + "=" + value, "print-config");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(WRONG_SETTINGS);
        assertThat(result.output()).contains(key, "node.properties:1").doesNotContain("\tat ");
    }

    @Test
    void showsTheEffectiveSettings() throws IOException {
        Program.Result result =
                run("quarkus.tls.sql.key-store.p12.password=hidden\nomnisql.sql.timeout=7s", "print-config");

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output().lines())
                .contains(
                        "omnisql.sql.timeout=7s",
                        "omnisql.timing.tick=50ms",
                        "omnisql.node.data-folder=" + folder.resolve("data"),
                        "quarkus.management.host=127.0.0.1",
                        "quarkus.tls.sql.key-store.p12.password=********");
    }
}
