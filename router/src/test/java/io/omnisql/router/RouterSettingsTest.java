package io.omnisql.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouterSettingsTest {
    @TempDir
    Path folder;

    private Path file(String more, Charset encoding) throws IOException {
        Path secret = folder.resolve("secret");
        Files.setPosixFilePermissions(
                Files.writeString(secret, "s".repeat(32) + "\n"), PosixFilePermissions.fromString("rw-------"));
        String lines = "groups.1 = 127.0.0.1:1, [::1]:2\nsql.port=5\nadmin.port=6\ndata-folder=data\nsecret-file="
                + secret + "\n" + more;
        return Files.writeString(
                folder.resolve("router.properties"),
                "\uFEFF" + lines.replaceAll("(?m)^(?=.)", "omnisql.router.").replace("\n", "\r\n"),
                encoding);
    }

    @Test
    void readsAFileWithAByteOrderMarkAndCrlf() throws IOException {
        RouterSettings settings = RouterSettings.read(file("retired-groups = 3, 4 ", StandardCharsets.UTF_8));
        assertThat(settings.groups().get(1))
                .extracting(InetSocketAddress::getHostString)
                .containsExactly("127.0.0.1", "::1");
        assertThat(settings.retired()).containsExactly(3, 4);
    }

    @Test
    void fileInUtf16IsRefusedByName() throws IOException {
        Path file = file("", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> RouterSettings.read(file)).hasMessageContaining(file + ":1: the text is not UTF-8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sql.prot=7",
                "sql.port=abc",
                "tls.required=ture",
                "secret-file=/missing",
                "sql.hba-file=/missing",
                "insecure=true # a trusted network"
            })
    void namesTheLineOfAMistake(String line) throws IOException {
        Path file = file(line, StandardCharsets.UTF_8);
        assertThatThrownBy(() -> RouterSettings.read(file)).hasMessageEndingWith("(" + file + ":6)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups.1=                        | groups.1: is missing
            groups.2=host                    | groups.2: 'host' is not host:port
            groups.0=localhost:1             | groups.0: no such key
            groups.2=db.example:5432         | groups: other machines could read
            sql.host=0.0.0.0                 | sql.host: other machines could read
            sql.port=70000                   | sql.port: '70000' is not a port
            sql.max-connections=0            | sql.max-connections: '0' is not
            tls.required=true                | tls.required: it needs a certificate
            tls.client-authority-file=ca.crt | tls.client-authority-file: it has no effect
            sql.hba-file=/missing            | sql.hba-file: /missing cannot be read
            postgres.version=19              | postgres.version: a sharded database needs PostgreSQL 17 or 18
            postgres.version=18              | postgres.programs-folder: PostgreSQL 18 needs it
            retired-groups=1                 | retired-groups: '1' is not
            rebalance.automatic=yes          | rebalance.automatic: 'yes' is not true or false
            rebalance.range-bytes-max=1GB    | rebalance.range-bytes-max: '1GB' is not a whole number
            secret-file=/missing             | secret-file: /missing cannot be read
            """)
    void namesTheWrongSetting(String line, String message) throws IOException {
        Path file = file(line, StandardCharsets.UTF_8);
        assertThatThrownBy(() -> RouterSettings.read(file)).hasMessageStartingWith("omnisql.router." + message);
    }
}
