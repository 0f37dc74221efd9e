package io.omnisql.operator.plan.certificate;

import java.util.List;

/** The next step for the certificates of a cluster. */
public sealed interface CertificateStep {
    /** The reason, as a sentence for users. */
    String why();

    /** Whether the step changes the existing certificate or the trusted authorities. */
    default boolean renews() {
        return switch (this) {
            case Keep _, Lack _, Begin _ -> false;
            case IssueAuthority _, Trust _, ChangeCertificate _, Distrust _ -> true;
        };
    }

    /** No change. */
    record Keep(String why) implements CertificateStep {}

    /** Nodes cannot start, because no certificate is available. The reason is one word for programs. */
    record Lack(String reason, String why) implements CertificateStep {}

    /** Install the first certificate together with its authorities. No transition is needed, because nothing else is trusted yet. */
    record Begin(String why) implements CertificateStep {}

    /** Issue a new authority and trust it in addition to the older ones. It signs no certificates yet. */
    record IssueAuthority(String why) implements CertificateStep {}

    /** Trust the authorities of a user's certificate in addition to the older ones. */
    record Trust(String why) implements CertificateStep {}

    /** Replace the certificate. All nodes already trust the authority of the new one. */
    record ChangeCertificate(String why) implements CertificateStep {}

    /** Stop trusting authorities whose certificates are no longer used. */
    record Distrust(List<AuthorityView> authorities, String why) implements CertificateStep {}
}
