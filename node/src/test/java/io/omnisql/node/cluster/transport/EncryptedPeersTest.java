package io.omnisql.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.node.TestCertificate;
import io.omnisql.node.runtime.tls.ReloadableKeys;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SSLOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that authenticate each other with certificates only. */
@Timeout(60)
@Tag("long")
class EncryptedPeersTest {
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final Duration LONG = Duration.ofSeconds(20);

    @TempDir
    static Path folder;

    private final TestNodes nodes;
    private final RecordingInbox first = new RecordingInbox();
    private final RecordingInbox second = new RecordingInbox();

    EncryptedPeersTest() throws IOException {
        nodes = new TestNodes(2);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private TestCertificate certificate(String name, String host) throws Exception {
        return TestCertificate.of(folder, name, host);
    }

    private static SSLOptions options(TestCertificate own, TestCertificate... trusted) {
        var authorities = new PemTrustOptions();
        for (TestCertificate each : trusted) {
            authorities.addCertPath(each.certFile().toString());
        }
        return new SSLOptions()
                .setKeyCertOptions(new PemKeyCertOptions()
                        .setCertPath(own.certFile().toString())
                        .setKeyPath(own.keyFile().toString()))
                .setTrustOptions(authorities);
    }

    private PeerTransport start(long node, SSLOptions certificates, RecordingInbox inbox) throws IOException {
        return nodes.start(
                TestNodes.identity(node),
                nodes.settings(node, null).encrypted(certificates),
                inbox,
                (from, kind, payload) -> CompletableFuture.completedStage(payload));
    }

    private void assertNeverConnected(PeerTransport one, PeerTransport two) throws Exception {
        one.send(TWO, new RandomMessages(new Random(1)).oneOfEach().getFirst());
        try (RawPeer dialled =
                RawPeer.dial(nodes.port(1))) { // When this connection is refused, the others were refused too.
            dialled.write(FrameKind.PING, Buffer.buffer());
            assertThat(dialled.isEnded()).isTrue();
        }
        assertThat(one.connectedPeers()).isEmpty();
        assertThat(two.connectedPeers()).isEmpty();
        assertThat(second.received()).isEmpty();
    }

    @Test
    void nodesWithTrustedCertificatesConnect() throws Exception {
        TestCertificate a = certificate("a", "127.0.0.1");
        TestCertificate b = certificate("b", "127.0.0.1");
        PeerTransport one = start(1, options(a, b), first);
        PeerTransport two = start(2, options(b, a), second);
        TestNodes.awaitConnected(one, 2);
        TestNodes.awaitConnected(two, 1);
        List<Message> messages = new RandomMessages(new Random(1)).oneOfEach();

        messages.forEach(message -> one.send(TWO, message));

        RecordingInbox.await(() -> second.from(ONE).size() == messages.size());
        assertThat(second.from(ONE)).containsExactlyInAnyOrderElementsOf(messages);
    }

    @Test
    void emptyAndLargeAnswersArrive() throws Exception {
        TestCertificate a = certificate("a", "127.0.0.1");
        start(2, options(a, a), second);
        PeerTransport one = start(1, options(a, a), first);
        TestNodes.awaitConnected(one, 2);

        for (int length : List.of(0, 100_000, FrameCodec.PART_BYTES_MAX + 100_000)) {
            var payload = new byte[length];
            new Random(1).nextBytes(payload);
            assertThat(one.call(TWO, PeerCalls.Kind.SNAPSHOT_READ, payload, LONG))
                    .succeedsWithin(LONG)
                    .isEqualTo(payload);
        }
    }

    @Test
    void certificateOfAnotherAuthorityIsRefused() throws Exception {
        TestCertificate a = certificate("a", "127.0.0.1");
        TestCertificate other = certificate("other", "127.0.0.1");
        PeerTransport one = start(1, options(a, a), first);

        assertNeverConnected(one, start(2, options(other, a), second));
    }

    @Test
    void certificateOfAnotherHostIsRefused() throws Exception {
        TestCertificate elsewhere = certificate("elsewhere", "elsewhere.example");
        PeerTransport one = start(1, options(elsewhere, elsewhere), first);

        assertNeverConnected(one, start(2, options(elsewhere, elsewhere), second));
    }

    @Test
    void refusedNodeShowsItsRenewedCertificateAtTheNextAttempt() throws Exception {
        TestCertificate a = certificate("a", "127.0.0.1");
        TestCertificate copied = certificate("elsewhere", "elsewhere.example");
        TestCertificate renewed = certificate("b", "127.0.0.1");
        var shown = new AtomicReference<>(keysOf(copied));
        SSLOptions renewable =
                options(copied, a).setKeyCertOptions(KeyCertOptions.wrap(new ReloadableKeys(shown::get)));
        try (var member = new DiscoveryService(
                        nodes.vertx, nodes.settings(1, null).encrypted(options(a, copied, renewed)));
                var asking = new DiscoveryService(
                        nodes.vertx, nodes.settings(2, null).encrypted(renewable))) {
            member.listen(List.of("127.0.0.1:" + nodes.port(2)), request -> request);
            String address = "127.0.0.1:" + nodes.port(1);
            assertThatThrownBy(() -> asking.ask(address, new byte[] {1}, LONG)).isInstanceOf(IOException.class);

            shown.set(keysOf(renewed));

            assertThat(asking.ask(address, new byte[] {1}, LONG)).containsExactly(1);
        }
    }

    private X509ExtendedKeyManager keysOf(TestCertificate certificate) throws Exception {
        return (X509ExtendedKeyManager) options(certificate)
                .getKeyCertOptions()
                .getKeyManagerFactory(nodes.vertx)
                .getKeyManagers()[0];
    }

    @Test
    void discoveryUsesCertificates() throws Exception {
        TestCertificate a = certificate("a", "127.0.0.1");
        TestCertificate b = certificate("b", "127.0.0.1");
        TestCertificate other = certificate("elsewhere", "elsewhere.example");
        try (var waiting = new DiscoveryService(
                        nodes.vertx, nodes.settings(1, null).encrypted(options(a, b, other)));
                var asking = new DiscoveryService(
                        nodes.vertx, nodes.settings(2, null).encrypted(options(b, a)));
                var untrusted = new DiscoveryService(
                        nodes.vertx, nodes.settings(2, null).encrypted(options(other, a)))) {
            waiting.listen(List.of("127.0.0.1:" + nodes.port(2)), request -> request);
            String address = "127.0.0.1:" + nodes.port(1);

            for (byte count = 0; count < 20; count++) {
                assertThat(asking.ask(address, new byte[] {count}, LONG)).containsExactly(count);
            }
            assertThatThrownBy(() -> untrusted.ask(address, new byte[] {1}, LONG))
                    .isInstanceOf(IOException.class);
        }
    }
}
