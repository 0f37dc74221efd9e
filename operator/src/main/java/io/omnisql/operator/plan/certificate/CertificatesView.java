package io.omnisql.operator.plan.certificate;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a cluster's certificates.
 *
 * @param current what the nodes use; null if they have no certificate
 */
public record CertificatesView(
        CertificateSource source, @Nullable Current current, Instant now) {
    /**
     * The certificate and the trusted authorities of the nodes. After a change, nodes reload both within minutes.
     *
     * @param trusted authorities whose certificates nodes, clients and the operator accept
     * @param trustedSince when an authority was last added
     * @param certificateSince when the certificate was last replaced
     */
    public record Current(
            CertificateView certificate, List<AuthorityView> trusted, Instant trustedSince, Instant certificateSince) {
        /** Keeps a copy. */
        public Current {
            trusted = List.copyOf(trusted);
        }

        boolean trusts(AuthorityView authority) {
            return trusted.stream().anyMatch(known -> known.fingerprint().equals(authority.fingerprint()));
        }
    }
}
