package io.omnisql.node.log.storage;

import io.omnisql.node.log.replica.FlushTimes;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.omnipaxos.LogWrite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Writes a group of batches with one write and one fsync. Used by the log's own thread only. */
final class GroupWriter implements Closeable {
    private static final int BUFFER_BYTES = 1 << 20;

    private final SegmentFolder folder;
    private final SpareSegment spare;
    private final SlotIndex index;
    private final int segmentBytes;
    private final FlushTimes flushTimes = new FlushTimes();
    private final List<Runnable> changes = new ArrayList<>();
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private Segment active;
    private LogHead head;
    private long firstOfGroup;
    private long firstKept;
    private volatile LogActivity.Listener listener = LogActivity.Listener.NONE;

    /** A batch that is not written yet, and the log's state after it. */
    record Batch(long token, List<LogWrite> writes, int bodyBytes, LogHead headAfter) {

        /** Whether a crash may lose the batch: it contains only decided indexes, which a leader sends again. */
        boolean isLazy() {
            return writes.stream().allMatch(LogWrite.SetDecidedIndex.class::isInstance);
        }
    }

    GroupWriter(SegmentFolder folder, SpareSegment spare, LogRecovery.Recovered recovered, int segmentBytes) {
        this.folder = folder;
        this.spare = spare;
        this.index = recovered.index();
        this.active = recovered.active();
        this.head = recovered.head();
        this.segmentBytes = segmentBytes;
    }

    FlushTimes flushTimes() {
        return flushTimes;
    }

    void setListener(LogActivity.Listener counting) {
        listener = counting;
    }

    /** Makes the group durable, then its entries readable. A group of only lazy batches waits for the next group's fsync. */
    void write(List<Batch> group) throws IOException {
        firstOfGroup = active.header().number(); // The index lacks staged entries; their segments must stay.
        boolean isLazy = true;
        for (Batch batch : group) {
            if (!batch.writes().isEmpty()) {
                stage(batch);
                isLazy &= batch.isLazy();
            }
        }
        long bytes = buffer.position();
        long began = System.nanoTime();
        flush();
        if (!isLazy) {
            active.force();
            long ended = System.nanoTime();
            Duration taken = Duration.ofNanos(ended - began);
            flushTimes.add(taken, ended);
            listener.synced(taken, group.size(), bytes);
        }
        index.publish(() -> changes.forEach(Runnable::run));
        changes.clear();
        deleteSegmentsBelow(index.firstSegment(active.header().number()));
    }

    private void deleteSegmentsBelow(long firstNeeded) {
        if (firstNeeded > firstKept) {
            firstKept = firstNeeded;
            spare.deleteSegmentsBelow(firstNeeded);
        }
    }

    private void stage(Batch batch) throws IOException {
        int recordBytes = RecordCodec.recordBytes(batch.bodyBytes());
        if (!active.hasSpaceFor(recordBytes, buffer.position())) {
            flush();
            roll();
        }
        growBuffer(recordBytes);
        int offset = active.end() + buffer.position();
        active.codec().encode(batch.writes(), offset, active.forced(), buffer);
        head = batch.headAfter();
        long segment = active.header().number();
        changes.add(() -> BatchCodec.locate(batch.writes(), segment, offset + RecordCodec.HEADER_BYTES, index));
    }

    private void growBuffer(int recordBytes) {
        if (buffer.remaining() >= recordBytes) {
            return;
        }
        long wanted = Math.max((long) buffer.position() + recordBytes, 2L * buffer.capacity());
        ByteBuffer larger = ByteBuffer.allocate((int) Math.min(wanted, Integer.MAX_VALUE - Long.BYTES));
        buffer = larger.put(buffer.flip());
    }

    private void flush() throws IOException {
        if (buffer.position() > 0) {
            active.write(buffer.flip());
            buffer = buffer.capacity() > 2 * BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : buffer.clear();
        }
    }

    /** Seals the segment and continues in the next one. The sealed segment is completely durable before the next one gets its name. */
    private void roll() throws IOException {
        active.force();
        SegmentHeader sealed = active.header();
        SegmentHeader header = new SegmentHeader(
                sealed.logId(), sealed.configurationId(), sealed.number() + 1, segmentBytes, active.end(), head);
        active.close();
        active = folder.promoteSpare(spare.take(), header);
        deleteSegmentsBelow(index.firstSegment(firstOfGroup)); // Frees space before the next spare is prepared.
        spare.evict(sealed.number() - 1);
        spare.prepare();
    }

    /** Makes lazy batches durable too. */
    void finish() throws IOException {
        active.force();
    }

    @Override
    public void close() throws IOException {
        active.close();
    }
}
