package io.omnisql.node.cluster.transport;

import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TCPSSLOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings and limits of the transport.
 *
 * @param listen options for listening, including the certificate
 * @param dial options for dialling, including the certificate
 * @param frameBytesMax maximum length of a frame; larger messages are sent in parts
 * @param messageBytesMax maximum length of a message or of a call's payload, all parts together
 * @param queueBytesMax maximum size of the messages that wait for one connection; further ones are dropped. A single message may be
 *     larger
 * @param callsMax maximum number of unanswered calls to one peer, and on one connection from a peer
 * @param pingInterval interval between two pings
 * @param silenceMax a connection that receives no byte for this time is closed and dialled again; an overloaded node waits
 *     three times as long for a member
 * @param redialMin pause after the first failed attempt; it doubles with each further one
 * @param redialMax maximum pause between two attempts
 * @param secret proves that nodes belong to the same cluster; null when their certificates prove it
 */
public record TransportSettings(
        NetServerOptions listen,
        NetClientOptions dial,
        int frameBytesMax,
        int messageBytesMax,
        long queueBytesMax,
        int callsMax,
        Duration pingInterval,
        Duration silenceMax,
        Duration redialMin,
        Duration redialMax,
        @Nullable ClusterSecret secret) {
    private static final int MESSAGE_BYTES_MAX = 256 << 20;
    private static final int FRAME_BYTES_MAX = 32 << 20;
    private static final long QUEUE_BYTES_MAX = 64L << 20;
    private static final String PURPOSE = "omnisql peers";
    private static final int FRAME_BYTES_MIN = 1 << 10;

    public TransportSettings {
        boolean bounded = frameBytesMax >= FRAME_BYTES_MIN
                && messageBytesMax >= frameBytesMax
                && queueBytesMax > 0
                && callsMax > 0;
        boolean timed = pingInterval.isPositive()
                && silenceMax.compareTo(pingInterval) > 0
                && redialMin.isPositive()
                && redialMax.compareTo(redialMin) >= 0;
        if (!bounded || !timed) {
            throw new IllegalArgumentException("Bounds must be positive, a frame at least " + FRAME_BYTES_MIN
                    + " bytes and at most a message, silence longer than the ping interval");
        }
    }

    /** The default values, on unencrypted TCP. Without a secret, {@link #checked} rejects them until encryption is added. */
    public static TransportSettings of(String host, int port, @Nullable ClusterSecret secret) {
        return new TransportSettings(
                new NetServerOptions().setHost(host).setPort(port),
                new NetClientOptions(),
                FRAME_BYTES_MAX,
                MESSAGE_BYTES_MAX,
                QUEUE_BYTES_MAX,
                1_024,
                Duration.ofSeconds(1),
                Duration.ofSeconds(4),
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                secret);
    }

    /** These settings with TLS. Both sides must present a certificate, and the dialled node's certificate must name the dialled host. */
    public TransportSettings encrypted(SSLOptions certificates) {
        var listening = new NetServerOptions(listen).setSsl(true).setClientAuth(ClientAuth.REQUIRED);
        var dialling = new NetClientOptions(dial).setSsl(true).setHostnameVerificationAlgorithm("HTTPS");
        for (TCPSSLOptions side : List.of(listening, dialling)) {
            side.setKeyCertOptions(certificates.getKeyCertOptions())
                    .setTrustOptions(certificates.getTrustOptions())
                    .setEnabledSecureTransportProtocols(certificates.getEnabledSecureTransportProtocols());
            certificates.getEnabledCipherSuites().forEach(side::addEnabledCipherSuite);
        }
        return new TransportSettings(
                listening,
                dialling,
                frameBytesMax,
                messageBytesMax,
                queueBytesMax,
                callsMax,
                pingInterval,
                silenceMax,
                redialMin,
                redialMax,
                secret);
    }

    /** Begins one side's proof that both ends of a connection know the secret; null without a secret. */
    @Nullable
    MutualAuthentication proof(MutualAuthentication.Side side) {
        return secret == null ? null : new MutualAuthentication(secret, PURPOSE, side);
    }

    boolean isEncrypted() {
        return listen.isSsl();
    }

    /** Returns these settings. Throws {@link IllegalArgumentException} if they do not let a node verify its peers. */
    public TransportSettings checked() {
        if (secret == null && !isEncrypted()) {
            throw new IllegalArgumentException("omnisql.peer.secret-file: without encryption between nodes"
                    + " (omnisql.peer.tls-configuration-name) the file with the cluster's secret is needed, the same for"
                    + " all nodes");
        }
        return this;
    }
}
