package io.omnisql.certificates;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Reads the fields of certificates and validates chains and host names. */
public final class CertificateReader {
    private static final int KIND_DNS = 2;

    private CertificateReader() {}

    /** Whether the chain is valid up to this authority. Expiry is not checked here. */
    public static boolean hasIssued(X509Certificate authority, List<X509Certificate> chain) {
        var certificate = chain.getFirst();
        try {
            // A chain may include its authority, which must not be a part of the validated path.
            var path = CertificateFactory.getInstance("X.509")
                    .generateCertPath(chain.stream()
                            .filter(step -> !step.equals(authority))
                            .toList());
            var parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(certificate.getNotBefore().toInstant()));
            CertPathValidator.getInstance("PKIX").validate(path, parameters);
            return true;
        } catch (InvalidAlgorithmParameterException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime validates X.509 certificates", e);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Whether the certificate is valid for the host name. As in browsers and drivers, a wildcard stands for exactly one label. */
    public static boolean covers(X509Certificate certificate, String host) {
        String wanted = host.toLowerCase(Locale.ROOT);
        int dot = wanted.indexOf('.');
        String starred = dot < 0 ? wanted : "*" + wanted.substring(dot);
        return names(certificate).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.equals(wanted) || name.equals(starred));
    }

    /** The sorted DNS names in the certificate; empty if they cannot be parsed. */
    public static List<String> names(X509Certificate certificate) {
        try {
            Collection<List<?>> found = certificate.getSubjectAlternativeNames();
            return found == null
                    ? List.of()
                    : found.stream()
                            .filter(name -> Objects.equals(name.getFirst(), KIND_DNS))
                            .map(name -> String.valueOf(name.get(1)))
                            .sorted()
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** The validity period of the certificate. */
    public static Lifetime lifetime(X509Certificate certificate) {
        return new Lifetime(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** The SHA-256 digest of the certificate, in hexadecimal digits. */
    public static String fingerprint(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Pem.encoded(certificate));
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
