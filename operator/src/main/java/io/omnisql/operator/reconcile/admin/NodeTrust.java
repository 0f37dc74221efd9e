package io.omnisql.operator.reconcile.admin;

import io.omnisql.certificates.CertificateReader;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.Pem;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Authenticates the nodes of a cluster. The operator connects to the IP addresses of pods, which are not in the certificate. All nodes
 * use the same certificate, so the operator checks it for the host name of one pod.
 *
 * @param authorities trusted authorities, in PEM
 * @param host host name of a pod, which the certificate must contain
 */
public record NodeTrust(String authorities, String host) {
    /** The TLS context for connections to the nodes. */
    SSLContext context() {
        try {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : Pem.certificates(authorities)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new PodCertificateVerifier(first(factory), host)}, null);
            return context;
        } catch (InvalidCertificateException | GeneralSecurityException | IOException e) {
            throw new IllegalStateException("authorities that were read before cannot be used", e);
        }
    }

    private static X509TrustManager first(TrustManagerFactory factory) throws GeneralSecurityException {
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509TrustManager trustManager) {
                return trustManager;
            }
        }
        throw new GeneralSecurityException("the JDK has no trust manager for X.509 certificates");
    }

    /** Validates the chain like the JDK, but checks the certificate for {@code host} and not for the host in the URI. */
    private static final class PodCertificateVerifier extends X509ExtendedTrustManager {
        private final X509TrustManager chains;
        private final String host;

        private PodCertificateVerifier(X509TrustManager chains, String host) {
            this.chains = chains;
            this.host = host;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            chains.checkServerTrusted(chain, type);
            if (!CertificateReader.covers(chain[0], host)) {
                throw new CertificateException("the certificate does not name " + host);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("the operator does not accept TLS clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}
