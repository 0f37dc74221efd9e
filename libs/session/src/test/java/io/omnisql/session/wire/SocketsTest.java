package io.omnisql.session.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.postgres.server.ClientLog;
import io.vertx.core.Vertx;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketsTest {
    @Test
    void connectionFailsWithoutAnExceptionWhileTheNodeStops(@TempDir Path folder) {
        Vertx vertx = Vertx.vertx();
        try {
            var sockets = new Sockets(vertx, new ClientLog());
            sockets.close();

            var connecting = sockets.connect(UnixDomainSocketAddress.of(folder.resolve("socket")));

            assertThat(connecting.toCompletionStage()).failsWithin(Duration.ofSeconds(30));
        } finally {
            var _ = vertx.close();
        }
    }
}
