package io.omnisql.node.runtime.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.cluster.transport.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSecretFileTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @TempDir
    Path folder;

    private void assertSecret(String saved, String expected) throws IOException {
        assertSecret(saved.getBytes(UTF_8), expected);
    }

    private void assertSecret(byte[] saved, String expected) throws IOException {
        Path file = Files.write(Files.createTempFile(folder, "secret", ""), saved);

        assertThat(PeerSecretFile.read(file)).extracting("key").isEqualTo(key(expected));
    }

    private static Object key(String text) {
        return assertThat(new ClusterSecret(text)).extracting("key").actual();
    }

    @Test
    void spacesAndLineEndsAreNotPartOfTheSecret() throws IOException {
        assertSecret(SECRET + " \r\n", SECRET);
    }

    /** Otherwise an upgraded node could not authenticate to its running peers. */
    @Test
    void byteOrderMarkStaysPartOfTheSecret() throws IOException {
        assertSecret("\uFEFF" + SECRET, "\uFEFF" + SECRET);
    }

    @Test
    void secretThatIsNotUtf8KeepsItsKey() throws IOException {
        assertSecret((SECRET + "ü").getBytes(ISO_8859_1), SECRET + "\uFFFD");
        assertSecret(
                ("\uFEFF" + SECRET).getBytes(UTF_16LE), "\uFFFD\uFFFD" + new String(SECRET.getBytes(UTF_16LE), UTF_8));
    }
}
