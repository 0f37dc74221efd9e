package io.omnisql.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.testkit.TestCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GatewayLinkTest {
    @AutoClose
    final TestNodes nodes = new TestNodes(1);

    private final Vertx gateway =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setMaxEventLoopExecuteTime(Long.MAX_VALUE));
    private final List<GatewayLink> links = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> sessionClosed = new CompletableFuture<>();
    private final Semaphore thaw = new Semaphore(0);

    /** Each session gets more than the sockets can hold. */
    @BeforeEach
    void startMember() throws IOException {
        var handlers = new PeerTransport.Handlers(
                new RecordingInbox(),
                (_, _, _) -> CompletableFuture.failedStage(new IOException("a call of a peer")),
                TestNodes.ECHO,
                session -> {
                    var _ = session.closeHandler(sessionClosed::complete).write(Buffer.buffer(new byte[32 << 20]));
                },
                NetSocket::close,
                links::add);
        nodes.start(TestNodes.identity(1), nodes.impatientSettings(1), nodes.all(), handlers);
    }

    @AfterEach
    void stopGateway() {
        thaw.release();
        gateway.close().toCompletionStage().toCompletableFuture().join();
    }

    private Future<GatewayDialler.Line> connect(TransportSettings settings) {
        return new GatewayDialler(gateway, settings)
                .connect("127.0.0.1:" + nodes.port(1), (_, request) -> CompletableFuture.completedStage(request));
    }

    @Test
    void gatewayWithAnotherSecretIsRefused() {
        var stranger = nodes.settings(1, new ClusterSecret("the secret of another cluster, which is long too"));

        assertThat(connect(stranger).toCompletionStage()).failsWithin(TestCluster.TIMEOUT);
        assertThat(links).isEmpty();
    }

    @Test
    void memberCallsItsGateway() {
        var _ = connect(nodes.settings(1));
        await().atMost(TestCluster.TIMEOUT).until(() -> links.size() == 1);

        assertThat(links.getFirst().call((byte) 0, new byte[] {7}, TestCluster.TIMEOUT))
                .succeedsWithin(TestCluster.TIMEOUT)
                .isEqualTo(new byte[] {7});
    }

    @Test
    void silentGatewayLosesAlsoASessionWhoseAnswerItHasNotRead() {
        var _ = connect(nodes.settings(1))
                .compose(GatewayDialler.Line::openSession)
                .onSuccess(_ -> thaw.acquireUninterruptibly());

        assertThat(sessionClosed).succeedsWithin(TestCluster.TIMEOUT);
    }
}
