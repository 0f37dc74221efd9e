package io.omnisql.base.hba;

/** What a rule demands of a client. */
public enum Method {
    /** {@code reject}. */
    REJECT,
    /** {@code scram-sha-256}. */
    PASSWORD,
    /** With {@code clientcert=verify-ca}: also any certificate of a trusted authority. */
    PASSWORD_AND_ANY_CERTIFICATE,
    /** With {@code clientcert=verify-full}: also a certificate whose common name is the role. */
    PASSWORD_AND_OWN_CERTIFICATE,
    /** {@code cert}: only a certificate whose common name is the role. */
    OWN_CERTIFICATE;

    /** Whether the client must present a certificate of a trusted authority. */
    public boolean needsCertificate() {
        return this == PASSWORD_AND_ANY_CERTIFICATE || needsOwnCertificate();
    }

    /** Whether the common name of that certificate must be the role. */
    public boolean needsOwnCertificate() {
        return this == PASSWORD_AND_OWN_CERTIFICATE || this == OWN_CERTIFICATE;
    }
}
