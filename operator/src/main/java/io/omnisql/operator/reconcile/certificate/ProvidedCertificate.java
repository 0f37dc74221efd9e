package io.omnisql.operator.reconcile.certificate;

import io.fabric8.kubernetes.api.model.Secret;
import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.plan.certificate.CertificateSource;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** A certificate from a user's Secret that was checked for use by nodes. */
public record ProvidedCertificate(KeyedCertificate certificate, List<X509Certificate> authorities) {
    private static final String SERVERS = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENTS = "1.3.6.1.5.5.7.3.2";

    /** Reads and checks the Secret. The certificate must be valid now and contain all given host names. */
    static ProvidedCertificate read(Secret secret, List<String> hosts, Instant now) throws InvalidCertificateException {
        String chain = text(secret, CertificateSecret.CERTIFICATE);
        String key = text(secret, CertificateSecret.KEY);
        String authorities = text(secret, CertificateSecret.AUTHORITIES);
        var read = new ProvidedCertificate(KeyedCertificate.of(chain, key), Pem.certificates(authorities));
        read.check(hosts, now);
        return read;
    }

    private static String text(Secret secret, String key) throws InvalidCertificateException {
        return SecretText.of(secret, key).orElseThrow(() -> new InvalidCertificateException("it has no " + key));
    }

    private void check(List<String> hosts, Instant now) throws InvalidCertificateException {
        var view = source().certificate();
        if (view.lifetime().isOutside(now)) {
            throw new InvalidCertificateException("the certificate is only valid from %s until %s"
                    .formatted(view.lifetime().from(), view.lifetime().until()));
        }
        if (view.authority().isEmpty()) {
            throw new InvalidCertificateException("no authority in ca.crt has issued the certificate");
        }
        for (String host : hosts) {
            if (!CertificateReader.covers(certificate.certificate(), host)) {
                throw new InvalidCertificateException("the certificate does not name " + host);
            }
        }
        if (!isFor(SERVERS) || !isFor(CLIENTS)) {
            throw new InvalidCertificateException(
                    "the certificate must be for server auth and client auth: nodes are both");
        }
    }

    private boolean isFor(String purpose) {
        try {
            var purposes = certificate.certificate().getExtendedKeyUsage();
            return purposes == null || purposes.contains(purpose);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /** Converts the certificate for the planner. */
    CertificateSource.Provided source() {
        return new CertificateSource.Provided(
                CertificateViews.of(certificate.chain(), authorities),
                authorities.stream().map(CertificateViews::of).toList());
    }
}
