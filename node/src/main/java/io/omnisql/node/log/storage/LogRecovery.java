package io.omnisql.node.log.storage;

import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.LogWrite;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log when the node starts: every acknowledged batch, in order. Cuts off an incomplete end that a crash left; rejects any
 * other damage with a {@link LogCorruptionException}.
 */
final class LogRecovery {
    private static final Logger LOG = Logger.getLogger(LogRecovery.class);

    private final SegmentFolder folder;
    private final long configurationId;
    private final SlotIndex index = new SlotIndex();
    private final RetainedWindow window;
    private LogHead head;
    private @Nullable SegmentScan previous;

    /** The recovered log. */
    record Recovered(DurableState state, LogHead head, SlotIndex index, Segment active) {}

    LogRecovery(SegmentFolder folder, long configurationId, long retainedBytes) {
        this.folder = folder;
        this.configurationId = configurationId;
        this.window = new RetainedWindow(retainedBytes);
        this.head = LogHead.empty(configurationId);
    }

    /** Opens the log in the folder. If there is none, creates one whose first segment has {@code firstSegmentBytes}. */
    Recovered recover(int firstSegmentBytes) throws IOException {
        try {
            return recovered(firstSegmentBytes);
        } catch (InternalError unreadable) { // The JVM throws this when it cannot read a page of a mapped file.
            throw new IOException("The log cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private Recovered recovered(int firstSegmentBytes) throws IOException {
        folder.deleteSpare();
        List<Long> numbers = folder.numbers();
        Segment active = numbers.isEmpty() ? createFirst(firstSegmentBytes) : readAll(numbers);
        DurableState state = new DurableState(
                head.configurationState(),
                head.promise(),
                head.acceptedRound(),
                head.decidedIndex(),
                head.compactedIndex(),
                window.from(),
                window.entries());
        return new Recovered(state, head, index, active);
    }

    private Segment createFirst(int bytes) throws IOException {
        SegmentHeader header =
                new SegmentHeader(new SecureRandom().nextLong(), configurationId, 1, bytes, SegmentHeader.BYTES, head);
        SegmentFile file = folder.createSpare(bytes, () -> false);
        try {
            return folder.promoteSpare(file, header);
        } catch (IOException failure) {
            file.close();
            throw failure;
        }
    }

    private Segment readAll(List<Long> numbers) throws IOException {
        long first = numbers.getFirst();
        long last = first + numbers.size() - 1;
        for (long number = first; number < last; number++) {
            try (SegmentFile file = folder.openToRead(number);
                    Arena arena = Arena.ofConfined()) {
                SegmentScan scan = read(number, file, arena);
                if (scan.tailBytes() > 0) {
                    throw new LogCorruptionException(
                            scan.path(), scan.end(), "no valid record here, although the log continues");
                }
                previous = scan;
            }
        }
        SegmentFile file = folder.open(last);
        try (Arena arena = Arena.ofConfined()) {
            SegmentScan scan = read(last, file, arena);
            if (index.begin() > head.compactedIndex()) {
                throw new LogCorruptionException(
                        folder.path(first), 0, "entries from slot " + head.compactedIndex() + " on are missing");
            }
            return activate(scan, file);
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    private SegmentScan read(long number, SegmentFile file, Arena arena) throws IOException {
        SegmentScan scan = SegmentScan.read(folder.path(number), file, arena);
        beginAfterDeleted(scan.header());
        requireContinuation(number, scan);
        try {
            scan.forEachRecord(offset -> follow(scan, offset));
        } catch (IllegalArgumentException invalid) {
            throw new LogCorruptionException(scan.path(), scan.end(), String.valueOf(invalid.getMessage()));
        }
        return scan;
    }

    /** Earlier segments were deleted because nobody needs their entries. This one's header has the rest of the state. */
    private void beginAfterDeleted(SegmentHeader header) {
        if (previous == null && header.number() > 1) {
            head = header.head();
            index.beginAt(head.acceptedIndex());
            window.begin(head.acceptedIndex());
        }
    }

    private void follow(SegmentScan scan, int offset) {
        List<LogWrite> writes = RecordCodec.decode(scan.bytes(), offset);
        head = head.after(writes);
        BatchCodec.locate(writes, scan.header().number(), offset + RecordCodec.HEADER_BYTES, index);
        window.follow(writes, head.decidedIndex());
    }

    private void requireContinuation(long number, SegmentScan scan) throws LogCorruptionException {
        SegmentHeader header = scan.header();
        if (header.configurationId() != configurationId) {
            throw new LogCorruptionException(
                    scan.path(),
                    0,
                    "the log belongs to configuration " + header.configurationId() + ", not to " + configurationId);
        }
        boolean sameLog = previous == null || previous.header().logId() == header.logId();
        boolean joins = previous == null
                ? header.number() > 1 || header.previousEnd() == SegmentHeader.BYTES
                : header.previousEnd() == previous.end();
        if (header.number() != number || !sameLog || !joins || !header.head().equals(head)) {
            throw new LogCorruptionException(scan.path(), 0, "the segment does not continue the one before it");
        }
    }

    private Segment activate(SegmentScan scan, SegmentFile file) throws IOException {
        int tailBytes = scan.tailBytes();
        if (tailBytes > 0) {
            scan.requireTailNeverAcknowledged();
            LOG.warnf(
                    "Unacknowledged torn write removed from the log's end: file=%s offset=%d bytes=%d",
                    scan.path(), scan.end(), tailBytes);
        }
        // Readable bytes may exist only in the page cache, even after a failed fsync. So they are written again.
        ByteBuffer unproven = ByteBuffer.allocate(scan.end() - scan.forced() + tailBytes);
        unproven.put(scan.bytes().slice(scan.forced(), scan.end() - scan.forced()))
                .rewind();
        file.write(unproven, scan.forced());
        file.force();
        return new Segment(scan.header(), file, scan.end());
    }
}
