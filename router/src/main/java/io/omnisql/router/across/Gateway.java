package io.omnisql.router.across;

import io.omnisql.postgres.protocol.BackendMessage;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.postgres.protocol.StartupPacket.StartupMessage;
import io.omnisql.router.wire.Channel;
import io.omnisql.router.wire.Deadline;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/** The server to which the foreign tables of the router's PostgreSQL connect. Only that PostgreSQL reaches its socket. Thread-safe. */
public final class Gateway {
    private static final Logger LOG = Logger.getLogger(Gateway.class);
    private static final int PACKET_BYTES_MAX = 10_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private static final Buffer GREETING = Buffer.buffer()
            .appendBuffer(BackendMessage.AUTHENTICATION_OK)
            .appendBuffer(BackendMessage.parameterStatus("server_version", "17.0"))
            .appendBuffer(BackendMessage.parameterStatus("client_encoding", "UTF8"))
            .appendBuffer(BackendMessage.parameterStatus("standard_conforming_strings", "on"));

    private final Map<String, Relay> byToken = new ConcurrentHashMap<>();
    private final Map<CancelKey, Relay> byKey = new ConcurrentHashMap<>();

    /** Accepts connections from now on. */
    public Gateway(ServerSocketChannel server) {
        Thread.ofPlatform().name("gateway").daemon().start(() -> {
            while (server.isOpen()) {
                try {
                    SocketChannel accepted = server.accept();
                    Thread.startVirtualThread(() -> serve(accepted));
                } catch (IOException e) {
                    boolean _ = Deadline.after(Duration.ofSeconds(1)).pause();
                }
            }
        });
    }

    /** Returns the secret by which postgres_fdw names this relay, as its application name. */
    String register(Relay relay) {
        String token = UUID.randomUUID().toString();
        byToken.put(token, relay);
        return token;
    }

    void unregister(String token) {
        byToken.remove(token);
    }

    private void serve(SocketChannel accepted) {
        var key = new CancelKey(RANDOM.nextInt(), RANDOM.nextInt());
        try (Channel fdw = Channel.overUnix(accepted)) {
            StartupPacket packet = fdw.readPacket(PACKET_BYTES_MAX);
            if (packet instanceof CancelKey cancelled) {
                Optional.ofNullable(byKey.get(cancelled)).ifPresent(Relay::cancel);
            } else if (packet instanceof StartupMessage(int _, Map<String, String> parameters)) {
                Relay relay = byToken.get(parameters.getOrDefault("application_name", ""));
                if (relay != null) {
                    byKey.put(key, relay);
                    fdw.write(GREETING.copy().appendBuffer(key.announcement()).appendBuffer(BackendMessage.ready('I')));
                    fdw.flush();
                    relay.serve(fdw, Integer.parseInt(parameters.getOrDefault("database", "0")));
                }
            }
        } catch (IOException | SqlFailure e) {
            LOG.debugf("A connection of postgres_fdw has ended: cause=%s", e.getMessage());
        } finally {
            byKey.remove(key);
        }
    }
}
