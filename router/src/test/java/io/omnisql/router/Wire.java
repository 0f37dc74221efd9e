package io.omnisql.router;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A TCP relay from a router to a node. It can act when certain statements pass, and can be cut. */
final class Wire implements AutoCloseable {
    /** Runs once, when one connection has sent these texts in this order: before the node gets the last, or before its answer returns. */
    record Trap(
            List<String> texts,
            boolean isAfter,
            Runnable action,
            CompletableFuture<Boolean> sprung,
            AtomicBoolean isTaken) {
        Trap(List<String> texts, boolean isAfter, Runnable action) {
            this(texts, isAfter, action, new CompletableFuture<>(), new AtomicBoolean());
        }

        void spring() {
            action.run();
            sprung.complete(true);
        }
    }

    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final int nodePort;
    private volatile @Nullable Trap trap;
    private volatile CompletableFuture<Boolean> healed = CompletableFuture.completedFuture(true);

    Wire(int nodePort) throws IOException {
        this.nodePort = nodePort;
        var _ = threads.submit(() -> {
            while (true) {
                Socket near = listener.accept();
                var _ = threads.submit(() -> serve(near));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    void set(Trap next) {
        trap = next;
    }

    /** Holds all bytes back, and keeps the connections. */
    void cut() {
        healed = new CompletableFuture<>();
    }

    void heal() {
        healed.complete(true);
    }

    /** Also removes the trap. */
    void reset() {
        trap = null;
        heal();
    }

    private boolean serve(Socket near) throws IOException {
        try (near;
                var far = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
            sockets.addAll(List.of(near, far));
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            var pending = new AtomicReference<@Nullable Trap>();
            var _ = threads.submit(() -> relay(
                    far,
                    near,
                    answer -> Optional.ofNullable(pending.getAndSet(null)).ifPresent(Trap::spring)));
            Map<Trap, Integer> seen = new HashMap<>();
            return relay(near, far, request -> inspect(request, seen, pending));
        } finally {
            sockets.removeIf(Socket::isClosed);
        }
    }

    private void inspect(String request, Map<Trap, Integer> seen, AtomicReference<@Nullable Trap> pending) {
        Trap set = trap;
        if (set == null || set.isTaken.get() || !request.contains(set.texts.get(seen.getOrDefault(set, 0)))) {
            return;
        }
        if (seen.merge(set, 1, Integer::sum) < set.texts.size() || set.isTaken.getAndSet(true)) {
            return;
        }
        if (set.isAfter) {
            pending.set(set);
        } else {
            set.spring();
        }
    }

    private boolean relay(Socket from, Socket to, Consumer<String> observer) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[64 << 10];
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                observer.accept(new String(buffer, 0, read, StandardCharsets.ISO_8859_1));
                healed.join();
                to.getOutputStream().write(buffer, 0, read);
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        heal();
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
    }
}
