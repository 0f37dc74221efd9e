package io.omnisql.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Creates the HTTP clients for management ports. They follow no redirect, so a token reaches only the given address. */
public final class HttpClients {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private HttpClients() {}

    /** A client that trusts the authorities in this PEM text, or those of the Java runtime if it is null. */
    public static HttpClient trusting(@Nullable String authorities) {
        var builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        return (authorities == null ? builder : builder.sslContext(context(authorities))).build();
    }

    private static SSLContext context(String authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            var pem = new ByteArrayInputStream(authorities.getBytes(UTF_8));
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new Failure(ExitCode.USAGE, "The certificate authority is not in PEM format: " + e.getMessage());
        }
    }
}
