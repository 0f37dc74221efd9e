package io.omnisql.router.wire;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Looks host names up on platform threads. A virtual thread would keep its carrier, so a slow name server would delay other sessions. */
public final class HostLookup {
    private static final ExecutorService THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("host-lookup").daemon().factory());

    private HostLookup() {}

    /** The host's first address. */
    public static InetAddress address(String host, Duration limit) throws IOException {
        try {
            return THREADS.submit(() -> InetAddress.getAllByName(host)[0]).get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no address was found for " + host, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the router stops", e);
        }
    }
}
