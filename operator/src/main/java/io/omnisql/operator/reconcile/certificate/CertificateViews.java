package io.omnisql.operator.reconcile.certificate;

import io.omnisql.certificates.CertificateReader;
import io.omnisql.operator.plan.certificate.AuthorityView;
import io.omnisql.operator.plan.certificate.CertificateView;
import java.security.cert.X509Certificate;
import java.util.List;

/** Converts certificates to the values that the planner reads. */
final class CertificateViews {
    private CertificateViews() {}

    /** Converts a certificate for the planner. The given authorities are searched for the one that issued it. */
    static CertificateView of(List<X509Certificate> chain, List<X509Certificate> authorities) {
        var certificate = chain.getFirst();
        String authority = authorities.stream()
                .filter(candidate -> CertificateReader.hasIssued(candidate, chain))
                .map(CertificateReader::fingerprint)
                .findFirst()
                .orElse("");
        return new CertificateView(
                CertificateReader.fingerprint(certificate),
                authority,
                CertificateReader.lifetime(certificate),
                CertificateReader.names(certificate));
    }

    /** Converts an authority for the planner. */
    static AuthorityView of(X509Certificate authority) {
        return new AuthorityView(CertificateReader.fingerprint(authority), CertificateReader.lifetime(authority));
    }
}
