package io.omnisql.node.runtime.settings;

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
        Path file = Files.writeString(Files.createTempFile(folder, "secret", ""), saved);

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
}
