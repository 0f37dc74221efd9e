import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.Objects;

/**
 * Copies bytes between clients on the loopback interface and a PostgreSQL, to show what any relay on Vert.x costs. It gives none of a
 * node's guarantees. A node's PostgreSQL trusts its socket, so a client's startup packet must contain the value of PGPASSWORD.
 */
final class CopyingRelay {
    private final String secret = Objects.requireNonNull(System.getenv("PGPASSWORD"), "PGPASSWORD");
    private final Vertx vertx = Vertx.vertx();
    private final NetClient connector = vertx.createNetClient();

    /** The arguments are the port for clients and the path of PostgreSQL's socket. */
    void main(String[] arguments) {
        SocketAddress postgres = SocketAddress.domainSocketAddress(arguments[1]);
        vertx.createNetServer()
                .connectHandler(client -> client.handler(startup -> relay(client, startup, postgres)))
                .listen(Integer.parseInt(arguments[0]), "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private void relay(NetSocket client, Buffer startup, SocketAddress postgres) {
        client.pause();
        if (!startup.toString().contains(secret)) {
            client.close();
            return;
        }
        connector.connect(postgres).onFailure(_ -> client.close()).onSuccess(server -> {
            server.write(startup);
            client.pipeTo(server);
            server.pipeTo(client);
        });
    }
}
