package io.omnisql.router.wire;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.omnisql.base.file.Reloadable;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jboss.logging.Logger;

/** TLS with certificates in PEM files. Changed files are used from the next connection on, if they are usable. Thread-safe. */
public final class Tls {
    private static final Logger LOG = Logger.getLogger(Tls.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final List<Path> files;
    private final Supplier<SslContextBuilder> builder;
    private final Reloadable<SSLContext> loaded;
    private String problem = ""; // Guarded by this.

    private Tls(List<Path> files, Supplier<SslContextBuilder> builder) throws IOException {
        this.files = files;
        this.builder = builder;
        this.loaded = new Reloadable<>(times(), load());
    }

    /** For the router's own port. The key is in PKCS #8. */
    public static Tls ofServer(Path certificate, Path key) throws IOException {
        return new Tls(
                List.of(certificate, key), () -> SslContextBuilder.forServer(certificate.toFile(), key.toFile()));
    }

    /** For connections to servers whose certificates one of these authorities has signed. */
    public static Tls ofClient(Path authorities) throws IOException {
        return new Tls(List.of(authorities), () -> SslContextBuilder.forClient().trustManager(authorities.toFile()));
    }

    /** The server's side of the handshake. */
    public Socket accept(Socket plain) throws IOException {
        var tls = (SSLSocket) context().getSocketFactory().createSocket(plain, null, true);
        tls.setEnabledProtocols(PROTOCOLS);
        tls.startHandshake();
        return tls;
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
        return loaded.get();
    }

    private List<FileTime> times() throws IOException {
        List<FileTime> times = new ArrayList<>();
        for (Path file : files) {
            times.add(Files.getLastModifiedTime(file));
        }
        return times;
    }

    private SSLContext load() throws IOException {
        try {
            return ((JdkSslContext) builder.get().sslProvider(SslProvider.JDK).build()).context();
        } catch (IllegalArgumentException invalid) {
            throw new IOException(invalid.getMessage(), invalid);
        }
    }
}
