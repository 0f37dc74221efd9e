package io.omnisql.operator.plan;

/** The file system of a volume, as its node reports it. Reserved blocks count as used. */
public record DiskSpace(long sizeBytes, long freeBytes) {
    /** Below this a node is not ready. */
    private static final long FREE_BYTES_MIN = 32L << 20;

    boolean isFull() {
        return freeBytes < FREE_BYTES_MIN;
    }

    boolean isUsedTo(int percent) {
        return isFull() || 100.0 * (sizeBytes - freeBytes) / sizeBytes >= percent;
    }
}
