package io.omnisql.operator.reconcile.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks the Secret with the authorities for client certificates. Pods mount it, so they do not start without it. A node does not start
 * if the Secret contains no certificate.
 */
final class ClientAuthorities {
    private ClientAuthorities() {}

    /** The problem with the Secret; empty if it is valid. */
    static Optional<CertificateStatus> objection(String name, @Nullable Secret secret) {
        if (secret == null) {
            return Optional.of(lacking("ClientSecretMissing", "the Secret %s does not exist".formatted(name)));
        }
        try {
            Pem.certificates(
                    SecretText.of(secret, CertificateSecret.AUTHORITIES).orElse(""));
            return Optional.empty();
        } catch (InvalidCertificateException e) {
            return Optional.of(lacking(
                    "ClientSecretInvalid",
                    "%s in the Secret %s %s".formatted(CertificateSecret.AUTHORITIES, name, e.getMessage())));
        }
    }

    private static CertificateStatus lacking(String reason, String what) {
        return new CertificateStatus(
                Condition.FALSE, reason, what + ": nodes need it to ask clients for certificates", true);
    }
}
