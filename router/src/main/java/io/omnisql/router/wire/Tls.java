package io.omnisql.router.wire;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.omnisql.base.file.Reloadable;
import io.omnisql.base.file.TextFile;
import io.omnisql.postgres.login.TlsSession;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** TLS with certificates in PEM files. Changed files are used from the next connection on, if they are usable. Thread-safe. */
public final class Tls {
    private static final Logger LOG = Logger.getLogger(Tls.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final List<Path> files;
    private final Supplier<SslContextBuilder> builder;
    private final @Nullable Path clientAuthorities;
    private final Reloadable<Loaded> loaded;
    private String problem = ""; // Guarded by this.

    private record Loaded(SSLContext context, @Nullable X509TrustManager clients) {}

    private Tls(List<Path> files, Supplier<SslContextBuilder> builder, @Nullable Path clientAuthorities)
            throws IOException {
        this.files = Stream.concat(files.stream(), Stream.ofNullable(clientAuthorities))
                .toList();
        this.builder = builder;
        this.clientAuthorities = clientAuthorities;
        this.loaded = new Reloadable<>(times(), load());
    }

    /** For the router's own port. The key is in PKCS #8. Without authorities, no client certificate is valid. */
    public static Tls ofServer(Path certificate, Path key, @Nullable Path clientAuthorities) throws IOException {
        return new Tls(
                List.of(certificate, key),
                () -> SslContextBuilder.forServer(certificate.toFile(), key.toFile()),
                clientAuthorities);
    }

    /** For connections to servers whose certificates one of these authorities has signed. */
    public static Tls ofClient(Path authorities) throws IOException {
        return new Tls(
                List.of(authorities), () -> SslContextBuilder.forClient().trustManager(authorities.toFile()), null);
    }

    /** The server's side of the handshake, of which these bytes were already read. */
    public SSLSocket accept(Socket plain, Buffer received, boolean wantsCertificate) throws IOException {
        var consumed = received.length() == 0 ? null : new ByteArrayInputStream(received.getBytes());
        var tls = (SSLSocket) context().getSocketFactory().createSocket(plain, consumed, true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setApplicationProtocols(new String[] {TlsSession.PROTOCOL});
        parameters.setWantClientAuth(wantsCertificate);
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }

    /** The result of {@link #accept}, for the login. */
    public TlsSession sessionOf(SSLSocket accepted) {
        return TlsSession.of(accepted.getSession(), accepted.getApplicationProtocol(), loaded.get().clients);
    }

    /** The client's side. The certificate must have this host's name. */
    public Socket connect(Socket plain, String host) throws IOException {
        var tls = (SSLSocket) context().getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }

    private synchronized SSLContext context() {
        try {
            if (loaded.reload(times(), this::load)) {
                LOG.infof("Certificate renewed: files=%s", files);
            }
            problem = "";
        } catch (Exception unusable) {
            if (!problem.equals(unusable.toString())) {
                LOG.errorf("The new certificate cannot be used, the router keeps the old one: cause=%s", unusable);
            }
            problem = unusable.toString();
        }
        return loaded.get().context;
    }

    private List<FileTime> times() throws IOException {
        List<FileTime> times = new ArrayList<>();
        for (Path file : files) {
            times.add(Files.getLastModifiedTime(file));
        }
        return times;
    }

    private Loaded load() throws IOException {
        for (Path file : files) {
            var _ = TextFile.read(file); // Netty would not name a wrong encoding as the cause.
        }
        try {
            SslContextBuilder context = builder.get().sslProvider(SslProvider.JDK);
            X509TrustManager clients = clientAuthorities == null ? null : trusting(clientAuthorities);
            if (clients != null) {
                context.trustManager(clients);
            }
            return new Loaded(((JdkSslContext) context.build()).context(), clients);
        } catch (IllegalArgumentException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }

    private static X509TrustManager trusting(Path authorities) throws IOException {
        try {
            var pem = new ByteArrayInputStream(TextFile.read(authorities).getBytes(StandardCharsets.UTF_8));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            if (store.size() == 0) {
                throw new IOException(authorities + " has no certificate");
            }
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException invalid) {
            throw new IOException(authorities + ": " + invalid.getMessage(), invalid);
        }
    }
}
