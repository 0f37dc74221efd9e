package io.omnisql.node.log.storage;

/**
 * Settings and limits of the log on disk.
 *
 * @param segmentBytes size that a segment gets before its use; a larger batch gets a larger segment
 * @param firstSegmentBytes size of the very first segment; it is smaller so that the first start does not wait for the disk
 * @param retainedBytes approximate size of the decided entries that recovery returns
 * @param groupBytesMax maximum size of the batches that share one write; a single batch may be larger
 * @param queueBytesMax maximum size of the batches that wait for the disk; beyond it {@code append} waits
 * @param stallMillisMax maximum time that {@code append} waits, or that one write with its fsync takes, before the disk counts as
 *     failed
 */
public record WalSettings(
        int segmentBytes,
        int firstSegmentBytes,
        long retainedBytes,
        int groupBytesMax,
        long queueBytesMax,
        long stallMillisMax) {
    private static final int SEGMENT_BYTES_MAX = 1 << 30;

    public WalSettings {
        boolean inRange = segmentBytes > SegmentHeader.BYTES
                && segmentBytes <= SEGMENT_BYTES_MAX
                && firstSegmentBytes > SegmentHeader.BYTES
                && firstSegmentBytes <= segmentBytes;
        boolean positive = retainedBytes > 0 && groupBytesMax > 0 && queueBytesMax > 0 && stallMillisMax > 0;
        if (!inRange || !positive) {
            throw new IllegalArgumentException(
                    "Segments must be larger than " + SegmentHeader.BYTES + " bytes and at most " + SEGMENT_BYTES_MAX
                            + ", the first at most as large as the others, all bounds positive");
        }
    }

    /** The default values. */
    public static WalSettings defaults() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    /** The default values for a heap of this size: at most an eighth of the heap waits for the disk. */
    static WalSettings ofHeap(long heapBytes) {
        long queueBytesMax = Math.min(256L << 20, heapBytes / 8);
        return new WalSettings(64 << 20, 4 << 20, 16L << 20, 8 << 20, queueBytesMax, 30_000);
    }
}
