package io.omnisql.node.runtime.settings;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The limits of the SQL port. By default they follow the heap and the limit of open files, so that clients exhaust neither.
 *
 * @param clients authenticated ones; further ones get 53300
 * @param unauthenticated connections before their login; beyond it a new one displaces one
 */
public record ClientLimits(int clients, int unauthenticated) {
    private static final int CLIENTS_MIN = 500;
    private static final int CLIENTS_MAX = 100_000;

    /** The heap for each client. An idle one uses about half of it. */
    private static final int CLIENT_BYTES = 18 << 10;

    /** The buffers of TLS. A stranger can make the node keep as much for its first messages. */
    private static final int BUFFER_BYTES = 46 << 10;

    /** For the log, snapshots, backups and HTTP. */
    private static final int OWN_FILES = 1_000;

    /**
     * The limits of this process.
     *
     * @param chosen the administrator's limit of clients
     * @param maxConnections that parameter, if it is set. A node admits at least as many clients
     * @param sharesBackends false if each client has a backend of its own
     */
    public static ClientLimits of(
            Optional<Integer> chosen, Optional<Integer> maxConnections, boolean sharesBackends, boolean hasTls) {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
        long heap = sharesBackends ? Runtime.getRuntime().maxMemory() : 0;
        return of(chosen, maxConnections, hasTls, heap, files);
    }

    /** The memory that all clients together may make this process keep. The rest of the heap is for the log, backups and garbage. */
    public static long memoryBytes() {
        return Runtime.getRuntime().maxMemory() / 5 * 3;
    }

    static ClientLimits of(
            Optional<Integer> chosen, Optional<Integer> maxConnections, boolean hasTls, long heapBytes, long files) {
        // A backend of another node's client needs two sockets.
        long sockets = files - OWN_FILES - 2L * maxConnections.orElse(Limits.BACKENDS_MAX);
        long fitting = Math.min(heapBytes / (CLIENT_BYTES + (hasTls ? BUFFER_BYTES : 0)), sockets / 4 * 3);
        int least = maxConnections.orElse(CLIENTS_MIN);
        long strangers = Math.min(heapBytes / (CLIENT_BYTES + BUFFER_BYTES), sockets / 4);
        return new ClientLimits(
                chosen.orElse(Math.clamp(fitting, least, CLIENTS_MAX)),
                Math.clamp(strangers, Math.max(least, CLIENTS_MIN), CLIENTS_MAX));
    }
}
