package io.omnisql.operator.plan.certificate;

import io.omnisql.certificates.Lifetime;
import java.util.List;

/**
 * The properties of a certificate that the planner uses.
 *
 * @param fingerprint SHA-256 digest that identifies the certificate
 * @param authority fingerprint of the authority that issued it; empty if no known authority did
 * @param names host names for which it is valid, sorted
 */
public record CertificateView(String fingerprint, String authority, Lifetime lifetime, List<String> names) {
    /** Keeps a copy. */
    public CertificateView {
        names = names.stream().sorted().toList();
    }
}
