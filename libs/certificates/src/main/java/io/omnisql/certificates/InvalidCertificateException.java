package io.omnisql.certificates;

/** A certificate, key or authority cannot be parsed or does not fit. The message says why and never contains a key. */
public final class InvalidCertificateException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with this message. */
    public InvalidCertificateException(String message) {
        super(message);
    }
}
