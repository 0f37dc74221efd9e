package io.omnisql.node.log.storage;

import io.omnisql.node.log.replica.DurableLog;
import io.omnisql.node.log.replica.FlushTimes;
import io.omnisql.node.log.replica.LogActivity;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.InvariantViolation;
import io.omnisql.omnipaxos.LogWrite;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;

/**
 * The log on disk, in one folder. One thread writes; all waiting batches share one write and one fsync.
 *
 * <p>After the first error of a write or an fsync the log acknowledges nothing more and retries nothing, because after a failed
 * fsync the contents of the disk are unknown.
 */
public final class WriteAheadLog implements DurableLog, LogActivity {
    private static final Logger LOG = Logger.getLogger(WriteAheadLog.class);
    private static final int SLOTS_PER_READ_MAX = 1 << 16;

    private final FolderLock lock;
    private final SegmentFolder folder;
    private final SpareSegment spare;
    private final GroupWriter writer;
    private final SlotIndex index;
    private final DurableState recovered;
    private final DurableLog.Listener listener;
    private final BatchQueue queue;
    private final Thread thread;
    private final AtomicBoolean failed = new AtomicBoolean();
    private LogHead appended;

    private WriteAheadLog(
            FolderLock lock,
            SegmentFolder folder,
            LogRecovery.Recovered found,
            WalSettings settings,
            DurableLog.Listener listener) {
        this.lock = lock;
        this.folder = folder;
        this.spare = new SpareSegment(folder, settings.segmentBytes());
        this.writer = new GroupWriter(folder, spare, found, settings.segmentBytes());
        this.index = found.index();
        this.recovered = found.state();
        this.appended = found.head();
        this.listener = listener;
        this.queue = new BatchQueue(settings);
        this.thread = Thread.ofPlatform().name("wal").unstarted(this::run);
    }

    /**
     * Opens the log, or creates it. The listener is not called before the first {@link #append}.
     *
     * @throws LogCorruptionException when the log is damaged in a way that no crash explains
     * @throws IOException when the disk fails or the folder is in use
     */
    public static WriteAheadLog open(
            Path folder, long configurationId, WalSettings settings, DurableLog.Listener listener) throws IOException {
        return open(folder, configurationId, settings, listener, ChannelFile.OPENER);
    }

    /** Opens the log on files that a test provides. */
    static WriteAheadLog open(
            Path path,
            long configurationId,
            WalSettings settings,
            DurableLog.Listener listener,
            SegmentFile.Opener opener)
            throws IOException {
        SegmentFolder.create(path);
        FolderLock lock = FolderLock.take(path);
        try {
            var folder = new SegmentFolder(path, opener);
            var recovery = new LogRecovery(folder, configurationId, settings.retainedBytes());
            var log =
                    new WriteAheadLog(lock, folder, recovery.recover(settings.firstSegmentBytes()), settings, listener);
            log.spare.prepare();
            log.thread.start();
            LOG.infof(
                    "Log opened: folder=%s acceptedIndex=%d decidedIndex=%d retainedFrom=%d",
                    path, log.recovered.acceptedIndex(), log.recovered.decidedIndex(), log.recovered.retainedFrom());
            return log;
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    /** The durable state when the log was opened; it never changes. */
    public DurableState recovered() {
        return recovered;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Exception: the method waits while more than {@link WalSettings#queueBytesMax} wait for the disk, so that a slow disk slows
     * down the replica. The disk counts as failed when it frees no space within {@link WalSettings#stallMillisMax}, or works on the
     * same group for longer than that. The listener is then notified on the caller's thread.
     */
    @Override
    public void append(long token, List<LogWrite> writes) {
        long bodyBytes = BatchCodec.encodedBytes(writes);
        try {
            appended = appended.after(writes);
        } catch (IllegalArgumentException invalid) {
            throw new InvariantViolation("Batch " + token + " does not fit the log: " + invalid.getMessage());
        }
        if (bodyBytes > RecordCodec.BODY_BYTES_MAX) {
            throw new InvariantViolation(
                    "Batch " + token + " has " + bodyBytes + " bytes, more than a record can hold");
        }
        try {
            queue.add(new GroupWriter.Batch(token, writes, (int) bodyBytes, appended));
        } catch (IOException stalled) {
            fail(stalled); // The log's own thread hangs in the disk and cannot report it.
        }
    }

    @Override
    public boolean wouldWait() {
        return queue.isFull();
    }

    @Override
    public boolean hasWork() {
        return queue.hasWaiting();
    }

    @Override
    public List<Entry> read(long from, long until, long bytesMax) throws IOException {
        if (from < 0) {
            throw new IllegalArgumentException("There is no slot " + from);
        }
        // Entries may be trimmed in the meantime. The caller learns this from the protocol core.
        long[] places = index.places(from, Math.min(until, from + SLOTS_PER_READ_MAX));
        try (EntryReader reader = new EntryReader(folder)) {
            return reader.read(from, places, bytesMax);
        } catch (LogCorruptionException corruption) {
            // The peer or applier that needs this entry would ask for it again and again, and the next start would
            // reject this log.
            fail(corruption);
            throw corruption;
        }
    }

    /** How long the latest groups took to become durable. */
    public FlushTimes flushTimes() {
        return writer.flushTimes();
    }

    @Override
    public void setListener(LogActivity.Listener counting) {
        writer.setListener(counting);
    }

    @Override
    public LogActivity.DiskUse diskUse() throws IOException {
        return folder.use();
    }

    @Override
    public LogActivity.Retained retained() throws IOException {
        return new LogSpan(folder, index).retained();
    }

    @Override
    public long indexOfLast(long bytes) throws IOException {
        return new LogSpan(folder, index).indexOfLast(bytes);
    }

    private void run() {
        try {
            List<GroupWriter.Batch> group = queue.take();
            while (!group.isEmpty()) {
                writer.write(group);
                queue.written();
                if (!failed.get()) {
                    listener.durable(group.getLast().token());
                }
                group = queue.take();
            }
            writer.finish();
        } catch (IOException failure) {
            fail(failure);
        } catch (InterruptedException | RuntimeException | Error failure) {
            fail(new IOException("The log's thread failed", failure));
        }
    }

    private void fail(IOException failure) {
        if (failed.getAndSet(true)) {
            return;
        }
        queue.refuseAll();
        LOG.error("The log failed, this node acknowledges no more writes", failure);
        listener.failed(failure);
    }

    /** Waits until every batch is durable or has failed, then unlocks the folder. The listener must not call it. */
    @Override
    public void close() {
        queue.finish();
        joinThread();
        for (Closeable part : List.of(writer, spare, lock)) {
            try {
                part.close();
            } catch (IOException | RuntimeException failure) {
                LOG.warn("A file of the log could not be closed", failure);
            }
        }
    }

    private void joinThread() {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException again) {
                interrupted = true; // Keep waiting: the folder must stay locked until the last write.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
