package io.omnisql.operator.reconcile.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.plan.certificate.CertificatesView;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The certificate and the trusted authorities that the nodes currently use. */
public record CurrentCertificate(
        KeyedCertificate certificate,
        List<X509Certificate> authorities,
        Instant trustedSince,
        Instant certificateSince) {
    /** Reads the Secret of the nodes. The result is empty if the Secret is missing or damaged; the operator then creates it again. */
    static Optional<CurrentCertificate> read(@Nullable Secret secret) {
        if (secret == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new CurrentCertificate(
                    KeyedCertificate.of(
                            text(secret, CertificateSecret.CERTIFICATE), text(secret, CertificateSecret.KEY)),
                    Pem.certificates(text(secret, CertificateSecret.AUTHORITIES)),
                    since(secret, CertificateSecret.TRUSTED_SINCE),
                    since(secret, CertificateSecret.CERTIFICATE_SINCE)));
        } catch (InvalidCertificateException | DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static String text(Secret secret, String key) {
        return SecretText.of(secret, key).orElse("");
    }

    private static Instant since(Secret secret, String annotation) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(secret.getMetadata().getAnnotations(), Map.<String, String>of());
        return Instant.parse(annotations.getOrDefault(annotation, ""));
    }

    /** Converts the certificates for the planner. */
    CertificatesView.Current view() {
        return new CertificatesView.Current(
                CertificateViews.of(certificate.chain(), authorities),
                authorities.stream().map(CertificateViews::of).toList(),
                trustedSince,
                certificateSince);
    }
}
