package io.omnisql.session.login;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.omnisql.postgres.login.TlsSession;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TrustOptions;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Encrypts connections of the SQL port. Vert.x's own upgrade has no ALPN, and cannot take bytes that were already read. Thread-safe. */
public final class ClientTls {
    private final SSLOptions options;
    private final ClientAuth clients;
    private final SSLContext context;
    private final @Nullable X509TrustManager authorities;

    /** May read files. Throws {@link IllegalArgumentException} if the certificates are unusable. */
    public ClientTls(Vertx vertx, SSLOptions options, ClientAuth clients) {
        this.options = options;
        this.clients = clients;
        try {
            TrustOptions trust = options.getTrustOptions();
            // With null the JDK would trust the public authorities.
            TrustManager[] trusted = trust == null
                    ? new TrustManager[0]
                    : trust.getTrustManagerFactory(vertx).getTrustManagers();
            this.authorities = trusted.length == 0 ? null : (X509TrustManager) trusted[0];
            this.context = SSLContext.getInstance("TLS");
            context.init(options.getKeyCertOptions().getKeyManagerFactory(vertx).getKeyManagers(), trusted, null);
        } catch (Exception unusable) { // Vert.x declares Exception.
            throw new IllegalArgumentException(
                    "The certificate of the SQL port cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Starts the handshake, on the channel's event loop. A failed handshake closes the channel.
     *
     * @param received the bytes of the handshake that were already read
     * @param wantsCertificate whether to ask the client for a certificate, even if the port requires none
     */
    public void start(Channel channel, Buffer received, boolean wantsCertificate) {
        channel.pipeline().addFirst(new SslHandler(engine(wantsCertificate)));
        if (received.length() > 0) {
            channel.pipeline()
                    .fireChannelRead(Unpooled.wrappedBuffer(received.getBytes()))
                    .flush();
        }
    }

    /** Null until a handshake has succeeded. */
    public @Nullable TlsSession sessionOf(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null || !handler.handshakeFuture().isSuccess()) {
            return null;
        }
        return TlsSession.of(handler.engine().getSession(), handler.engine().getApplicationProtocol(), authorities);
    }

    private SSLEngine engine(boolean wantsCertificate) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {TlsSession.PROTOCOL});
        parameters.setProtocols(Stream.of(engine.getSupportedProtocols())
                .filter(options.getEnabledSecureTransportProtocols()::contains)
                .toArray(String[]::new));
        if (!options.getEnabledCipherSuites().isEmpty()) {
            parameters.setCipherSuites(options.getEnabledCipherSuites().toArray(String[]::new));
        }
        if (clients == ClientAuth.REQUIRED) {
            parameters.setNeedClientAuth(true);
        } else {
            parameters.setWantClientAuth(wantsCertificate);
        }
        engine.setSSLParameters(parameters);
        return engine;
    }
}
