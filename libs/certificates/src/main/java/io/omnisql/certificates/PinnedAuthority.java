package io.omnisql.certificates;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Trusts the servers of one authority, of which only the fingerprint is known. A server must present the authority in its chain. */
public final class PinnedAuthority implements X509TrustManager {
    private final String fingerprint;

    PinnedAuthority(String fingerprint) {
        this.fingerprint = fingerprint;
    }

    /** TLS for a client, with the result of {@link CertificateReader#fingerprint}. The JDK adds the check of the host name. */
    public static SSLContext context(String fingerprint) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new PinnedAuthority(fingerprint)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has TLS", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        X509Certificate authority = Arrays.stream(chain)
                .filter(each -> CertificateReader.fingerprint(each).equals(fingerprint))
                .findFirst()
                .orElseThrow(() -> new CertificateException("the server has another certificate authority"));
        if (!CertificateReader.hasIssued(authority, List.of(chain[0]))) {
            throw new CertificateException("the certificate authority has not issued the server's certificate");
        }
        chain[0].checkValidity();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("no client is trusted");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
