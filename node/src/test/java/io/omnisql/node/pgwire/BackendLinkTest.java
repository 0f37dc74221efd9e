package io.omnisql.node.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackendLinkTest {
    /** The leader can be lost while a follower reads the settings that it will send there. */
    @Test
    void queryAfterTheEndOfTheConnectionFails() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NetSocket socket = vertx.createNetClient()
                    .connect(server.getLocalPort(), server.getInetAddress().getHostAddress())
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(1, TimeUnit.MINUTES);
            var link = new BackendLink(socket, new Unheard(), false);
            link.closed();

            assertThat(HiddenQuery.ask(link, "SELECT 1").failed()).isTrue();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(1, TimeUnit.MINUTES);
        }
    }

    /** The server sends nothing. */
    private static final class Unheard implements BackendLink.Listener {
        @Override
        public void unasked(ByteBuffer message) {}

        @Override
        public void parameterStatus(String name, String value) {}

        @Override
        public void chunkEnded() {}
    }
}
