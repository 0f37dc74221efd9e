package io.omnisql.operator.plan.certificate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The source of the next certificate. */
public sealed interface CertificateSource {
    /** No source: the spec disables encryption. */
    record Disabled() implements CertificateSource {}

    /**
     * The cluster's own authority, which the operator manages.
     *
     * @param authority the newest authority; null before the first is issued
     * @param names host names that a certificate must contain
     */
    record Issued(@Nullable AuthorityView authority, List<String> names) implements CertificateSource {
        /** Keeps a copy. */
        public Issued {
            names = names.stream().sorted().toList();
        }
    }

    /** A valid certificate in a user's Secret, and the authorities in the same Secret. */
    record Provided(CertificateView certificate, List<AuthorityView> authorities) implements CertificateSource {
        /** Keeps a copy. */
        public Provided {
            authorities = List.copyOf(authorities);
        }
    }

    /** The user's Secret is missing or invalid. The reason is one word for programs. */
    record Unusable(String reason, String why) implements CertificateSource {}
}
