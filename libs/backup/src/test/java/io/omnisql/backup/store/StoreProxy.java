package io.omnisql.backup.store;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Stands before {@link Minio} on loopback, and delays or refuses requests. Each connection carries one request. */
public final class StoreProxy implements AutoCloseable {
    /** The status with which a rule lets a request through. */
    public static final int PASS = 0;

    private static final Pattern LENGTH = Pattern.compile("(?i)\ncontent-length: (\\d+)");

    private final ServerSocket listener = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Minio minio;
    private volatile Rule rule = _ -> PASS;

    /** Decides about a request, and may wait first. */
    @FunctionalInterface
    public interface Rule {
        /** The status of the refusal, or {@link #PASS}. The head is the request line and the headers. */
        int status(String head) throws InterruptedException;
    }

    /** Lets all requests through at first. */
    public StoreProxy(Minio minio) throws IOException {
        this.minio = minio;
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
        return new StoreSettings(
                minio.location(prefix),
                Optional.of("http://127.0.0.1:" + listener.getLocalPort()),
                Optional.empty(),
                Optional.of(minio.credentialsFile()),
                false);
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
            if (status != PASS) {
                client.getOutputStream().write(closing("HTTP/1.1 " + status + " Refused\r\nContent-Length: 0"));
                return status;
            }
            try (var server = new Socket(
                    InetAddress.getLoopbackAddress(),
                    URI.create(minio.endpoint()).getPort())) {
                server.getOutputStream().write(closing(head.toString().strip()));
                server.getOutputStream().write(body);
                server.getInputStream().transferTo(client.getOutputStream());
            }
            return status;
        }
    }

    private static byte[] closing(String head) {
        return (head + "\r\nConnection: close\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        var _ = threads.shutdownNow();
    }
}
