package io.omnisql.backup.store;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/** Stands before {@link Minio} on loopback, with its certificate if it has one, and delays, refuses or cuts requests. Each connection carries one request. */
public final class StoreProxy implements AutoCloseable {
    /** The status with which a rule lets a request through. */
    public static final int PASS = 0;

    /** The status with which a rule lets a request through, but withholds the last bytes of the answer. */
    public static final int CUT = -1;

    private static final Pattern LENGTH = Pattern.compile("(?i)\ncontent-length: (\\d+)");

    private final ServerSocket listener;
    private final SocketFactory sockets;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Minio minio;
    private volatile Rule rule = _ -> PASS;

    /** Decides about a request, and may wait first. */
    @FunctionalInterface
    public interface Rule {
        /** The status of the refusal, {@link #PASS} or {@link #CUT}. The head is the request line and the headers. */
        int status(String head) throws InterruptedException;
    }

    /** Lets all requests through at first. */
    public StoreProxy(Minio minio) throws IOException {
        this.minio = minio;
        this.sockets =
                minio.tls().<SocketFactory>map(SSLContext::getSocketFactory).orElseGet(SocketFactory::getDefault);
        this.listener = minio.tls()
                .<ServerSocketFactory>map(SSLContext::getServerSocketFactory)
                .orElseGet(ServerSocketFactory::getDefault)
                .createServerSocket(0, 64, InetAddress.getLoopbackAddress());
        var _ = threads.submit(() -> {
            while (true) { // Closing the listener ends it.
                Socket client = listener.accept();
                var _ = threads.submit(() -> serve(client));
            }
        });
    }

    /** Applies this rule from now on. */
    public void follow(Rule next) {
        rule = next;
    }

    /** The settings for a location behind this proxy. */
    public StoreSettings settings(String prefix) {
        return settingsAt(minio.location(prefix));
    }

    /** The settings for a location in any bucket behind this proxy. */
    public StoreSettings settingsAt(String location) {
        return minio.settingsAt(location, listener.getLocalPort());
    }

    /** Opens a location behind this proxy with the AWS SDK or with OpenDAL. */
    public ObjectStore open(String location, boolean usesSdk) {
        return ObjectStoreTest.open(settingsAt(location), usesSdk);
    }

    private int serve(Socket client) throws IOException, InterruptedException {
        try (client) {
            var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
                head.append((char) in.readUnsignedByte());
            }
            Matcher length = LENGTH.matcher(head);
            byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
            int status = rule.status(head.toString());
            if (status > PASS) {
                client.getOutputStream().write(closing("HTTP/1.1 " + status + " Refused\r\nContent-Length: 0"));
                return status;
            }
            try (var server = sockets.createSocket(
                    InetAddress.getLoopbackAddress(),
                    URI.create(minio.endpoint()).getPort())) {
                server.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                server.getOutputStream().write(closing(head.toString().strip()));
                server.getOutputStream().write(body);
                byte[] answer = server.getInputStream().readAllBytes();
                client.getOutputStream().write(answer, 0, answer.length - (status == CUT ? 2 : 0));
            }
            return status;
        }
    }

    private static byte[] closing(String head) {
        return (head.replaceAll("(?i)\r\nconnection: .*", "") + "\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        var _ = threads.shutdownNow();
    }
}
