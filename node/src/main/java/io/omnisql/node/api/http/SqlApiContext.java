package io.omnisql.node.api.http;

import io.omnisql.node.replication.reads.ReadLevel;
import io.omnisql.node.session.SqlServer;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The components that execute SQL requests over HTTP. They exist only between the node's start and its stop; at other times requests are
 * refused.
 */
@Singleton
public class SqlApiContext {
    static final int BODY_BYTES_MAX = 16 << 20;
    private static final Duration BODY_READ_MAX = Duration.ofMinutes(1);

    private volatile @Nullable Open open;
    private @Nullable ClientPool pool;

    /**
     * The components and limits that requests need.
     *
     * @param defaultReadLevel read level of requests that do not specify one
     * @param timeout timeout of requests that do not specify one
     * @param requestsMax concurrent requests; further ones fail with 53300
     * @param bodiesBytesMax memory for the bodies of all requests, and as much again for their results; beyond it, requests fail with 53200
     * @param resultBytesMax memory for the results of one request; beyond it, the request fails with 54000
     */
    public record Parts(
            SqlServer server,
            ReadLevel defaultReadLevel,
            Duration timeout,
            int requestsMax,
            long bodiesBytesMax,
            int resultBytesMax) {}

    record Open(
            SqlService service,
            Passwords passwords,
            RequestBodies bodies,
            RequestReader requestReader,
            Semaphore places) {}

    /** Accepts requests from now on. */
    public synchronized void open(Parts parts) {
        close();
        var clients = new ClientPool(parts.server);
        var memory = new ResultMemory(parts.bodiesBytesMax, parts.resultBytesMax);
        pool = clients;
        open = new Open(
                new SqlService(clients, memory, parts.defaultReadLevel, parts.timeout),
                new Passwords(
                        parts.server::localVerifier,
                        parts.server::verifier,
                        parts.server.passwordAttempts(),
                        new SecureRandom()),
                new RequestBodies(parts.bodiesBytesMax, BODY_BYTES_MAX, BODY_READ_MAX),
                new RequestReader(parts.timeout),
                new Semaphore(parts.requestsMax));
    }

    /** Refuses new requests from now on, with 57P03. Requests in progress continue. */
    public synchronized void close() {
        open = null;
        if (pool != null) {
            pool.close();
            pool = null;
        }
    }

    @Nullable
    Open get() {
        return open;
    }
}
