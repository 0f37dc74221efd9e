package io.omnisql.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that a test starts, some of them more than once.
 *
 * <p>The ports are below the kernel's range for outgoing connections, because such a connection could take a free port
 * before the server opens it. A JVM returns each port once. The parallel JVMs of one build have separate ranges, because a test
 * may stop a server and start it again on the same port.
 */
public final class FreePorts {
    private static final int RANGES = 4;
    private static final int COUNT = 2_500;
    private static final int FIRST = 20_000 + COUNT * (Integer.getInteger("test.fork", 0) % RANGES);
    private static final int STRIDE = 977;

    private static final AtomicInteger GIVEN =
            new AtomicInteger(Math.floorMod(ProcessHandle.current().pid() * STRIDE, COUNT));

    private FreePorts() {}

    /** Returns a free loopback port that was not returned before. */
    public static int next() {
        for (int tried = 0; tried < COUNT; tried++) {
            int port = FIRST + Math.floorMod(GIVEN.getAndIncrement(), COUNT);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port from %d on".formatted(FIRST));
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
