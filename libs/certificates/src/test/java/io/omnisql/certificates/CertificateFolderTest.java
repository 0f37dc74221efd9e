package io.omnisql.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateFolderTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final List<String> HOSTS = List.of("db1.example", "192.0.2.1", "2001:db8::1");

    private final CertificateFolder folder;

    CertificateFolderTest(@TempDir Path path) throws IOException {
        folder = new CertificateFolder(path);
        folder.create(CertificateFolder.newAuthority(START), HOSTS, START);
    }

    @Test
    void certificateTellsNamesFromAddresses() throws Exception {
        assertThat(own().certificate().getSubjectAlternativeNames())
                .contains(List.of(2, "db1.example"), List.of(7, "192.0.2.1"), List.of(7, "2001:db8:0:0:0:0:0:1"));
    }

    @Test
    void youngCertificateStays() throws Exception {
        assertThat(folder.renew(HOSTS, START.plus(Duration.ofDays(58)))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 400, -5})
    void certificateThatIsDueOrInvalidIsRenewedWithItsKey(int days) throws Exception {
        KeyedCertificate before = own();
        Instant now = START.plus(Duration.ofDays(days));

        assertThat(folder.renew(HOSTS, now)).isTrue();

        assertThat(own().key()).isEqualTo(before.key());
        assertThat(CertificateReader.lifetime(own().certificate()).until()).isEqualTo(now.plus(Duration.ofDays(89)));
        assertThat(folder.renew(HOSTS, now)).isFalse();
    }

    @Test
    void certificateFollowsTheHosts() throws Exception {
        assertThat(folder.renew(List.of("db.example"), START)).isTrue();
        assertThat(CertificateReader.names(own().certificate())).containsExactly("db.example");
    }

    @Test
    void certificateFollowsTheAuthority() throws Exception {
        KeyedCertificate next = CertificateFolder.newAuthority(START);
        Files.writeString(folder.authorityFile(), Pem.text(next.chain()));
        assertThatThrownBy(() -> folder.renew(HOSTS, START)).hasMessageContaining("ca.key cannot be used");
        Files.writeString(folder.path().resolve("ca.key"), Pem.text(next.key()));

        assertThat(folder.renew(HOSTS, START)).isTrue();
        assertThat(CertificateReader.hasIssued(next.certificate(), own().chain()))
                .isTrue();
    }

    private KeyedCertificate own() throws Exception {
        return KeyedCertificate.of(Files.readString(folder.certificateFile()), Files.readString(folder.keyFile()));
    }
}
