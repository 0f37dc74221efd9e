package io.omnisql.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for servers that a test starts, some of them more than once.
 *
 * <p>The ports are below the kernel's range for outgoing connections, because such a connection could take a free port
 * before the server opens it. A JVM returns each port once. It reserves a block of ports by listening on the block's
 * first port until it ends, so no other JVM of the machine takes the port of a server that a test has stopped.
 */
public final class FreePorts {
    private static final int FIRST = 20_000;
    private static final int END = 30_000;
    private static final int BLOCK = 50;

    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();
    private static int last = FIRST - 1;

    private FreePorts() {}

    /** Returns a free loopback port that was not returned before. */
    public static synchronized int next() {
        while (++last < END) {
            if (last % BLOCK == 0) {
                last += reserve(last) ? 0 : BLOCK - 1;
            } else if (isFree(last)) {
                return last;
            }
        }
        throw new IllegalStateException("No free port from %d to %d".formatted(FIRST, END));
    }

    private static boolean reserve(int port) {
        try {
            return RESERVATIONS.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
        } catch (IOException taken) {
            return false;
        }
    }

    private static boolean isFree(int port) {
        try (var probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
