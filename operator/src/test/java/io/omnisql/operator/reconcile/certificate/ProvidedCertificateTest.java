package io.omnisql.operator.reconcile.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.certificates.CertificateIssuer;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Lifetime;
import io.omnisql.certificates.Pem;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.Test;

class ProvidedCertificateTest {
    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");
    private static final List<String> HOSTS = List.of("orders.demo.svc", "orders-0.orders-peers.demo.svc");

    private final CertificateIssuer issuer = new CertificateIssuer();
    private final KeyedCertificate authority =
            issuer.authority("company", Lifetime.of(NOW.minus(Duration.ofDays(1)), Duration.ofDays(365)));
    private final KeyedCertificate certificate = issuer.certificate(
            authority,
            "orders",
            List.of("orders.demo.svc", "*.orders-peers.demo.svc"),
            Lifetime.of(NOW.minus(Duration.ofDays(1)), Duration.ofDays(90)));

    private static Secret secret(String chain, String key, String authorities) {
        Map<String, String> data = new LinkedHashMap<>(Map.of("tls.crt", chain, "tls.key", key, "ca.crt", authorities));
        data.values().removeIf(String::isEmpty);
        data.replaceAll((name, text) -> Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
        return new SecretBuilder().withData(data).build();
    }

    private Secret good() {
        return secret(Pem.text(certificate.chain()), Pem.text(certificate.key()), Pem.text(authority.chain()));
    }

    @Test
    void acceptsACertificateForAllHosts() throws InvalidCertificateException {
        var provided = ProvidedCertificate.read(good(), HOSTS, NOW);

        assertThat(provided.source().certificate().authority())
                .isEqualTo(provided.source().authorities().getFirst().fingerprint());
    }

    @Test
    void acceptsTheKeyFormatOfCertManager() throws Exception {
        var key = PrivateKeyInfo.getInstance(certificate.key().getEncoded());
        var older = new ECPrivateKey(
                256,
                ((java.security.interfaces.ECPrivateKey) certificate.key()).getS(),
                key.getPrivateKeyAlgorithm().getParameters());
        var text = new StringWriter();
        try (var writer = new PemWriter(text)) {
            writer.writeObject(new PemObject("EC PRIVATE KEY", older.getEncoded()));
        }

        var provided = ProvidedCertificate.read(
                secret(Pem.text(certificate.chain()), text.toString(), Pem.text(authority.chain())), HOSTS, NOW);

        assertThat(Pem.text(provided.certificate().key())).startsWith("-----BEGIN PRIVATE KEY-----");
    }

    @Test
    void reportsWhatIsInvalid() {
        String chain = Pem.text(certificate.chain());
        String key = Pem.text(certificate.key());
        String authorities = Pem.text(authority.chain());

        refused(secret(chain, key, ""), "it has no ca.crt");
        refused(secret("", key, authorities), "it has no tls.crt");
        refused(secret("noise", key, authorities), "has no certificate in PEM");
        refused(secret(chain, "-----BEGIN PRIVATE KEY-----\nnoise\n-----END PRIVATE KEY-----\n", authorities), "PEM");
        refused(secret(chain, Pem.text(authority.key()), authorities), "the key does not belong to the certificate");
        var foreign = issuer.authority("foreign", Lifetime.of(NOW, Duration.ofDays(9)));
        refused(secret(chain, key, Pem.text(foreign.chain())), "no authority in ca.crt has issued");
        assertThatThrownBy(() -> ProvidedCertificate.read(good(), List.of("orders-ro.demo.svc"), NOW))
                .hasMessageContaining("does not name orders-ro.demo.svc");
        assertThatThrownBy(() -> ProvidedCertificate.read(good(), HOSTS, NOW.plus(Duration.ofDays(90))))
                .hasMessageContaining("is only valid from");
    }

    private static void refused(Secret secret, String message) {
        assertThatThrownBy(() -> ProvidedCertificate.read(secret, HOSTS, NOW))
                .isInstanceOf(InvalidCertificateException.class)
                .hasMessageContaining(message);
    }
}
