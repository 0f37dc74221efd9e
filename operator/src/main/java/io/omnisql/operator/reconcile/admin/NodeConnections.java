package io.omnisql.operator.reconcile.admin;

import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * HTTP clients, one for each set of trusted authorities. So a connection that was checked against other authorities is never reused.
 * Thread-safe.
 */
public final class NodeConnections {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int CLIENTS_MAX = 256;

    /** Each client has a thread. A cluster that still has nodes is reconciled more often than this. */
    private static final Duration UNUSED_MAX = Duration.ofMinutes(1);

    /** All clients share one executor; otherwise each would have its own threads. */
    private final Executor executor = Executors.newVirtualThreadPerTaskExecutor();

    private final HttpClient clear = builder().build();
    private final SequencedMap<NodeTrust, LastUse> encrypted = new LinkedHashMap<>();
    private final InstantSource clock;

    private record LastUse(HttpClient client, Instant time) {}

    public NodeConnections(InstantSource clock) {
        this.clock = clock;
    }

    private HttpClient.Builder builder() {
        return HttpClient.newBuilder()
                .executor(executor)
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT);
    }

    /** The client that authenticates nodes by {@code trust}; without it, the client for unencrypted connections. */
    public synchronized HttpClient to(@Nullable NodeTrust trust) {
        if (trust == null) {
            return clear;
        }
        Instant now = clock.instant();
        var before = encrypted.get(trust);
        var client = before == null ? builder().sslContext(trust.context()).build() : before.client();
        encrypted.putLast(trust, new LastUse(client, now));
        while (encrypted.size() > CLIENTS_MAX
                || encrypted.firstEntry().getValue().time().plus(UNUSED_MAX).isBefore(now)) {
            encrypted.pollFirstEntry().getValue().client().shutdown(); // Requests in progress still complete.
        }
        return client;
    }
}
