package io.omnisql.operator.reconcile.certificate;

import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.certificate.CertificateStep;
import io.omnisql.operator.plan.certificate.CertificatesView;
import org.jspecify.annotations.Nullable;

/**
 * The observed certificates of a cluster, the planned step, and the objects from which both were derived.
 *
 * @param authority the cluster's own authority; null if it does not exist
 * @param provided the certificate from a user's Secret; null if there is none or it is invalid
 * @param clients the problem with the authorities for client certificates; null if there is none
 */
public record CertificateObservation(
        CertificatesView view,
        CertificateStep step,
        @Nullable CurrentCertificate current,
        @Nullable KeyedCertificate authority,
        @Nullable ProvidedCertificate provided,
        @Nullable CertificateStatus clients) {
    CertificateObservation with(@Nullable CertificateStatus objection) {
        return new CertificateObservation(view, step, current, authority, provided, objection);
    }

    /** The status for users. A problem with the authorities of clients comes first. */
    public CertificateStatus status() {
        return clients == null ? CertificateStatus.of(view, step) : clients;
    }
}
