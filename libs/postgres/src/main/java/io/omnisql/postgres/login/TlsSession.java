package io.omnisql.postgres.login;

import com.ongres.scram.common.util.TlsServerEndpoint;
import io.vertx.core.buffer.Buffer;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * What a login needs to know about a completed TLS handshake.
 *
 * @param hasAlpn whether both sides have agreed on {@link #PROTOCOL}
 * @param binding the hash of the server's certificate (tls-server-end-point, RFC 5929); null if none is defined, as for Ed25519
 * @param client the subject of the client's certificate; null unless it has presented a valid one
 */
public record TlsSession(
        boolean hasAlpn, @Nullable Buffer binding, @Nullable X500Principal client) {
    /** The name of PostgreSQL's protocol in ALPN. */
    public static final String PROTOCOL = "postgresql";

    /**
     * Reads the server's side of a session.
     *
     * @param protocol the result of ALPN
     * @param authorities those of client certificates, if there are any
     */
    public static TlsSession of(SSLSession session, @Nullable String protocol, @Nullable X509TrustManager authorities) {
        return new TlsSession(
                PROTOCOL.equals(protocol),
                bindingOf(session),
                authorities == null ? null : clientOf(session, authorities));
    }

    private static @Nullable Buffer bindingOf(SSLSession session) {
        Certificate[] own = session.getLocalCertificates();
        try {
            return own == null
                    ? null
                    : Buffer.buffer(TlsServerEndpoint.getChannelBindingHash((X509Certificate) own[0]));
        } catch (GeneralSecurityException undefined) {
            return null;
        }
    }

    /** The handshake of a resumed session checks no certificate, although it may have expired or lost its authority since. */
    private static @Nullable X500Principal clientOf(SSLSession session, X509TrustManager authorities) {
        try {
            Certificate[] presented = session.getPeerCertificates();
            X509Certificate[] chain = Arrays.copyOf(presented, presented.length, X509Certificate[].class);
            authorities.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            chain[0].checkValidity(); // The JDK skips this for a certificate that is itself in the trust store.
            return chain[0].getSubjectX500Principal();
        } catch (SSLPeerUnverifiedException | CertificateException missingOrInvalid) {
            return null;
        }
    }
}
