package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.Quantity;
import io.omnisql.operator.plan.volume.VolumePlan;
import java.util.Map;
import java.util.TreeMap;

/** The defaults of PostgreSQL's parameters, and its shared memory, which grow with a pod's memory and volume. A small pod keeps those of the node. */
final class SizedParameters {
    /** Sessions need this much before any memory goes to buffers. */
    private static final long SESSIONS_MIB = 384;

    private static final long MEMORY_MIB_MAX = 256 << 10;

    /** More WAL would lengthen the crash recovery of a former leader too much. */
    private static final long WAL_MIB_MAX = 4 << 10;

    private static final long SHARED_MIB_MIN = 128;

    private SizedParameters() {}

    /** For these quantities of Kubernetes. */
    static Map<String, String> of(String memory, String volume) {
        long memoryMib = Math.min(mebibytes(memory), MEMORY_MIB_MAX);
        var parameters = new TreeMap<String, String>();
        raise(parameters, "shared_buffers", 64, (memoryMib - SESSIONS_MIB) / 4);
        raise(parameters, "effective_cache_size", 4096, memoryMib * 3 / 4);
        raise(parameters, "max_wal_size", 512, Math.min(mebibytes(volume) / 20, WAL_MIB_MAX));
        return parameters;
    }

    /**
     * The size of /dev/shm, which parallel queries use. It counts towards the memory limit, so a query should fail on this size before the
     * kernel kills PostgreSQL.
     */
    static String sharedMemory(String memory) {
        long sharedMib = Math.max(SHARED_MIB_MIN, (mebibytes(memory) - SESSIONS_MIB) / 4);
        return VolumePlan.quantity(sharedMib << 20);
    }

    private static void raise(Map<String, String> parameters, String name, long usualMib, long wantedMib) {
        if (wantedMib > usualMib) {
            parameters.put(name, wantedMib + "MB");
        }
    }

    private static long mebibytes(String quantity) {
        return new Quantity(quantity).getNumericalAmount().longValue() >> 20;
    }
}
