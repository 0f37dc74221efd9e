package io.omnisql.router.cancel;

import io.omnisql.postgres.login.RouterSecret;
import io.omnisql.postgres.protocol.Frames;
import io.omnisql.postgres.protocol.Messages;
import io.omnisql.postgres.protocol.SqlFailure;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.router.catalog.Catalog;
import io.omnisql.router.wire.Backend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Brings a cancel request to its session, at this router or another. Routers do not know each other, so they use notifications in the
 * groups: "ID PROCESS SECRET" is a request, and "ID" confirms it. Thread-safe.
 */
public final class Cancellations {
    private static final Logger LOG = Logger.getLogger(Cancellations.class);
    private static final int PENDING_MIN = 500;
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(1);
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    /** A repeated request must not cancel the session's next statement. */
    private record Registered(Runnable cancel, AtomicReference<String> lastRequest) {}

    private final Catalog catalog;
    private final CancelKeys keys;
    private final Map<CancelKey, Registered> sessions = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> forwarded = new ConcurrentHashMap<>();
    private final Semaphore sending;
    private final Semaphore receiving;

    /** It receives requests only during {@link #listen}. It passes on one at a time for each client, but at least 500. */
    public Cancellations(Catalog catalog, RouterSecret secret, int clientsMax) {
        this.catalog = catalog;
        this.keys = new CancelKeys(secret);
        this.sending = new Semaphore(Math.max(PENDING_MIN, clientsMax));
        this.receiving = new Semaphore(Math.max(PENDING_MIN, clientsMax));
    }

    /** Returns the key for a new session, whose current statement any thread can cancel with this action. */
    public CancelKey register(Runnable cancel) {
        CancelKey key = keys.next();
        sessions.put(key, new Registered(cancel, new AtomicReference<>("")));
        return key;
    }

    /** The session has ended. */
    public void unregister(CancelKey key) {
        sessions.remove(key);
    }

    /** Returns when the statement is cancelled, because drivers then send their next one; or after five unconfirmed attempts. */
    public void cancel(CancelKey key) {
        Registered own = sessions.get(key);
        if (own != null) {
            own.cancel.run();
        } else if (keys.isGenuine(key) && sending.tryAcquire()) {
            try {
                forward(key);
            } finally {
                sending.release();
            }
        }
    }

    private void forward(CancelKey key) {
        String id = UUID.randomUUID().toString();
        var confirmed = new CompletableFuture<Boolean>();
        List<Integer> groups = catalog.layout().groups().stream()
                .filter(catalog.groups()::isUp)
                .toList();
        forwarded.put(id, confirmed);
        try {
            for (int i = 0; i < ATTEMPTS_MAX && !groups.isEmpty() && !confirmed.isDone(); i++) {
                send(groups.get(i % groups.size()), id + " " + key.processId() + " " + key.secret());
                confirmed
                        .copy()
                        .completeOnTimeout(false, CONFIRMATION_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            }
        } finally {
            forwarded.remove(id);
        }
    }

    private void send(int group, String payload) {
        try {
            catalog.groups().ask(group, system -> system.query("SELECT pg_notify($1, $2)", keys.channel(), payload));
        } catch (SqlFailure e) {
            LOG.debugf("A group has not passed a cancel request on: group=%d cause=%s", group, e.getMessage());
        }
    }

    /** Receives the notifications of a group while the condition holds. Throws if the session there is lost. */
    public void listen(int group, BooleanSupplier isWanted) throws IOException {
        String channel = keys.channel();
        try (Backend system = catalog.groups().openSystem(group)) {
            system.channel().setTimeout(HEARTBEAT);
            system.execute("SET track_activities = off"); // pg_stat_activity would show the channel.
            system.execute("LISTEN " + channel);
            while (isWanted.getAsBoolean()) {
                if (system.channel().isSilentFor(HEARTBEAT)) {
                    system.begin("SELECT");
                }
                char type = system.next();
                var message = system.message();
                if (type == 'A') {
                    receive(group, Messages.text(message, Frames.HEADER_BYTES + Integer.BYTES + channel.length() + 1));
                }
            }
        }
    }

    private void receive(int group, String payload) {
        String[] parts = payload.split(" ", -1);
        String id = parts[0];
        if (parts.length == 1) {
            Optional.ofNullable(forwarded.get(id)).ifPresent(confirmed -> confirmed.complete(true));
            return;
        }
        Registered own = sessions.get(new CancelKey(Integer.parseInt(parts[1]), Integer.parseInt(parts[2])));
        if (own != null && !own.lastRequest.getAndSet(id).equals(id) && receiving.tryAcquire()) {
            Thread.startVirtualThread(() -> {
                try {
                    own.cancel.run();
                    send(group, id);
                } finally {
                    receiving.release();
                }
            });
        }
    }
}
