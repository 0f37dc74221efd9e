package io.omnisql.certificates;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class PinnedAuthorityTest {
    private final Instant now = Instant.now();
    private final KeyedCertificate pinned = CertificateFolder.newAuthority(now);
    private final KeyedCertificate other = CertificateFolder.newAuthority(now);

    @Test
    void serverOfThePinnedAuthorityIsTrusted() {
        assertThatCode(() -> check(pinned, pinned, now)).doesNotThrowAnyException();
    }

    @Test
    void serverOfAnotherAuthorityIsRefused() {
        assertThatThrownBy(() -> check(other, other, now)).hasMessageContaining("another certificate authority");
    }

    @Test
    void presentingThePinnedAuthorityIsNotEnough() {
        assertThatThrownBy(() -> check(other, pinned, now)).hasMessageContaining("has not issued");
    }

    @Test
    void expiredCertificateIsRefused() {
        assertThatThrownBy(() -> check(pinned, pinned, now.minus(Duration.ofHours(2))))
                .isInstanceOf(CertificateExpiredException.class);
    }

    private void check(KeyedCertificate issuer, KeyedCertificate presented, Instant from) throws CertificateException {
        var server = new CertificateIssuer()
                .certificate(issuer, "db", List.of("db"), Lifetime.of(from, Duration.ofHours(1)));
        new PinnedAuthority(CertificateReader.fingerprint(pinned.certificate()))
                .checkServerTrusted(new X509Certificate[] {server.certificate(), presented.certificate()}, "UNKNOWN");
    }
}
