package io.omnisql.operator.plan.certificate;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.plan.certificate.CertificateSource.Disabled;
import io.omnisql.operator.plan.certificate.CertificateSource.Unusable;
import io.omnisql.operator.plan.certificate.CertificateStep.Lack;

/**
 * The state of a cluster's certificates, as users see it in the condition.
 *
 * @param status of the condition
 * @param reason one word for programs
 * @param lacking no certificate is available, so nodes cannot start
 */
public record CertificateStatus(String status, String reason, String message, boolean lacking) {
    /** The state of a cluster without encryption. */
    public static final CertificateStatus INSECURE =
            new CertificateStatus(Condition.FALSE, "Insecure", "no encryption: spec.tls.mode is Insecure", false);

    /** The state after an observation and the step that was planned for it. */
    public static CertificateStatus of(CertificatesView view, CertificateStep step) {
        if (view.source() instanceof Disabled) {
            return INSECURE;
        }
        if (step instanceof Lack lack) {
            return new CertificateStatus(Condition.FALSE, lack.reason(), lack.why(), true);
        }
        var current = view.current();
        if (current == null) {
            return new CertificateStatus(Condition.UNKNOWN, "Beginning", step.why(), false);
        }
        var until = current.certificate().lifetime().until();
        if (view.source() instanceof Unusable unusable) {
            String kept =
                    "%s; nodes keep using the certificate that is valid until %s".formatted(unusable.why(), until);
            return new CertificateStatus(Condition.FALSE, unusable.reason(), kept, false);
        }
        if (current.certificate().lifetime().isOver(view.now())) {
            return new CertificateStatus(
                    Condition.FALSE, "Expired", "the nodes' certificate was valid until " + until, false);
        }
        return new CertificateStatus(Condition.TRUE, "Valid", "the nodes' certificate is valid until " + until, false);
    }
}
