package io.omnisql.operator.dependent.desired;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and keys for nodes and clients, in PEM.
 *
 * @param authority the cluster's own authority with its key; null if the user provides the certificates
 * @param certificate the certificate of the nodes
 * @param authorities all trusted authorities
 * @param trustedSince when an authority was last added
 * @param certificateSince when the certificate was last replaced
 */
public record TlsMaterial(
        @Nullable Keyed authority,
        Keyed certificate,
        String authorities,
        Instant trustedSince,
        Instant certificateSince) {
    /** A certificate, followed by its intermediate certificates, and its key. */
    public record Keyed(String certificate, String key) {
        @Override
        public String toString() {
            return "Keyed[…]"; // The key must not reach a log.
        }
    }
}
