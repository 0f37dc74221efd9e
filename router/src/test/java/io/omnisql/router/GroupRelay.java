package io.omnisql.router;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Work;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Passes a router's sessions to one database of a plain PostgreSQL, and lets a test act at one statement. Thread-safe. */
public final class GroupRelay implements AutoCloseable {
    /** What a broken connection loses. */
    public enum Loss {
        REQUEST,
        ANSWER
    }

    private record Breakpoint(
            String text, Work action, @Nullable Loss loss, CompletableFuture<Void> passed) {}

    private final UnixDomainSocketAddress postgres;
    private final String database;
    private final ServerSocketChannel listener;
    private final AtomicReference<@Nullable Breakpoint> breakpoint = new AtomicReference<>();

    GroupRelay(UnixDomainSocketAddress postgres, String database) throws IOException {
        this.postgres = postgres;
        this.database = database;
        this.listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        untilClosed(this::accept);
    }

    InetSocketAddress address() throws IOException {
        return (InetSocketAddress) listener.getLocalAddress();
    }

    /** Holds the next statement with this text back until the action has run. The future has the action's result. */
    public CompletableFuture<Void> before(String text, Work action) {
        return set(text, action, null);
    }

    /** Breaks the connection of the next statement with this text. The future completes when that statement arrives. */
    public CompletableFuture<Void> breakAt(String text, Loss loss) {
        return set(text, () -> {}, loss);
    }

    private CompletableFuture<Void> set(String text, Work action, @Nullable Loss loss) {
        var passed = new CompletableFuture<Void>();
        breakpoint.set(new Breakpoint(text, action, loss, passed));
        return passed;
    }

    private static void untilClosed(Work work) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                // Each connection ends like this, and so does the listener.
            }
        });
    }

    private void accept() throws IOException {
        while (listener.isOpen()) {
            SocketChannel socket = listener.accept();
            untilClosed(() -> passRequests(socket));
        }
    }

    private void passRequests(SocketChannel socket) throws IOException {
        try (Channel router = Channel.overTcp(socket);
                Channel server = Channel.overUnix(SocketChannel.open(postgres))) {
            var losesAnswer = new AtomicBoolean();
            untilClosed(() -> passAnswers(server, router, losesAnswer));
            StartupPacket first = router.readPacket(10_000);
            Buffer message = first instanceof CancelKey key ? key.request() : startup((StartupMessage) first);
            for (Loss loss = null; loss != Loss.REQUEST; loss = lossAt(message)) {
                losesAnswer.compareAndSet(false, loss == Loss.ANSWER);
                server.write(message);
                server.flush();
                var _ = router.next();
                message = router.message();
            }
        }
    }

    private static void passAnswers(Channel server, Channel router, AtomicBoolean losesAnswer) throws IOException {
        try (router) {
            for (Buffer bytes = server.readAvailable(); !losesAnswer.get(); bytes = server.readAvailable()) {
                router.write(bytes);
                router.flush();
            }
        }
    }

    private Buffer startup(StartupMessage sent) {
        var parameters = new HashMap<>(sent.parameters());
        parameters.remove(RouterSecret.PARAMETER);
        parameters.put("database", database);
        parameters.put("synchronous_commit", "local"); // No node confirms the commits.
        return new StartupMessage(sent.version(), parameters).encode();
    }

    private @Nullable Loss lossAt(Buffer message) {
        Breakpoint next = breakpoint.get();
        if (next == null || !message.toString().contains(next.text) || !breakpoint.compareAndSet(next, null)) {
            return null;
        }
        try {
            next.action.run();
            next.passed.complete(null);
        } catch (IOException | RuntimeException e) {
            next.passed.completeExceptionally(e);
        }
        return next.loss;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
