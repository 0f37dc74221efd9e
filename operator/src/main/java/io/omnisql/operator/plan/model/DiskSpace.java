package io.omnisql.operator.plan.model;

/** The file system of a volume, as its node reports it. Reserved blocks count as used. */
public record DiskSpace(long sizeBytes, long freeBytes) {
    /** Below this a node is not ready. */
    private static final long FREE_BYTES_MIN = 32L << 20;

    /** Whether almost no space is left. */
    public boolean isFull() {
        return freeBytes < FREE_BYTES_MIN;
    }

    /** Whether the file system is full, or used to at least this percentage. */
    public boolean isUsedTo(int percent) {
        return isFull() || 100.0 * (sizeBytes - freeBytes) / sizeBytes >= percent;
    }
}
