package io.omnisql.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** A TCP proxy on loopback that can simulate a partition, or lose answers. Thread-safe. */
public final class FaultProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ServerSocket listener;
    private final IntSupplier targetPort;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** Virtual threads would wait behind a test's busy clients, and the nodes would take that for a partition. */
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());

    private final AtomicInteger answersToLose = new AtomicInteger();
    private volatile String textToLose = "";
    private volatile boolean cut;

    /** Listens on a free port, and connects each client to this one. */
    public FaultProxy(int targetPort) throws IOException {
        this(() -> targetPort);
    }

    /** Listens on a free port and, like a load balancer, chooses the target's port for each new client. */
    public FaultProxy(IntSupplier targetPort) throws IOException {
        this.targetPort = targetPort;
        this.listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
        threads.execute(this::accept);
    }

    /** The port for clients. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Drops all bytes, but keeps and accepts connections, so that both sides must detect the partition by timeouts. */
    public void cut() {
        cut = true;
    }

    /** Ends the partition and closes all connections that lost bytes, so that the nodes reconnect. */
    public void heal() {
        if (cut) {
            cut = false;
            sockets.forEach(FaultProxy::closeQuietly);
        }
    }

    /** Closes the connection in place of each of the next answers that contain this text. Their requests have reached the server. */
    public void loseAnswers(int count, String text) {
        textToLose = text;
        answersToLose.set(count);
    }

    private boolean losesAnswer(byte[] bytes, int length) {
        return answersToLose.get() > 0
                && new String(bytes, 0, length, StandardCharsets.ISO_8859_1).contains(textToLose)
                && answersToLose.getAndDecrement() > 0;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket near = listener.accept();
                sockets.add(near);
                threads.execute(() -> connect(near));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket near) {
        try {
            var far = new Socket(InetAddress.getLoopbackAddress(), targetPort.getAsInt());
            sockets.add(far);
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            threads.execute(() -> relay(near, far, false));
            relay(far, near, true);
        } catch (IOException refused) {
            closeQuietly(near);
        }
    }

    private void relay(Socket from, Socket to, boolean carriesAnswers) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                if (carriesAnswers && losesAnswer(buffer, read)) {
                    return;
                }
                if (!cut) {
                    out.write(buffer, 0, read);
                }
            }
        } catch (IOException broken) {
            closeQuietly(to); // Closes the other direction too.
        } finally {
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new IllegalStateException("A socket cannot fail to be closed", e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        sockets.forEach(FaultProxy::closeQuietly);
        threads.shutdownNow();
    }
}
