package io.omnisql.router.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Looks host names up with a time limit, which the JDK's resolver lacks. */
public final class HostLookup {
    /** More than the clients of a router. A lookup that has timed out keeps its thread until the resolver gives up. */
    private static final int LOOKUPS_MAX = 1_000;

    private static final ExecutorService THREADS = new ThreadPoolExecutor(
            0,
            LOOKUPS_MAX,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("host-lookup").daemon().factory());

    private HostLookup() {}

    /** The host's first address. */
    public static InetAddress address(String host, Duration limit) throws IOException {
        try {
            return THREADS.submit(() -> InetAddress.getAllByName(host)[0]).get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException | TimeoutException e) {
            throw new IOException("the name server does not answer for " + host, e);
        } catch (ExecutionException e) {
            throw new IOException("no address was found for " + host, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the router stops", e);
        }
    }
}
