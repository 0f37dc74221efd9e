package io.omnisql.node.replication.snapshot;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.replication.damage.RunningCheck;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.SnapshotMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Takes a snapshot of this node's PostgreSQL while it continues to serve.
 * <p>The mark is created after the backup: at that time this node has promised a ballot that is not lower than the ballot of any entry
 * that the snapshot covers.
 */
final class SnapshotTaker {
    private static final Logger LOG = Logger.getLogger(SnapshotTaker.class);
    private static final Duration MARK_MAX = Duration.ofSeconds(30);
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    /** The check must end first: while a finished backup waits for it, the log may be trimmed beyond the snapshot. */
    private static final long CHECK_LEAD_BYTES = 64L << 20;

    private static final Duration CHECK_POLL = Duration.ofMillis(20);

    private final SnapshotSource source;
    private final SnapshotFolder folder;
    private final Upload upload;
    private final StreamChecksum checksum = new StreamChecksum();
    private long uncheckedFrom;
    private volatile boolean waitsForCheck;
    private volatile boolean mayPassCheck;

    SnapshotTaker(SnapshotSource source, SnapshotFolder folder, Upload upload) {
        this.source = source;
        this.folder = folder;
        this.upload = upload;
    }

    /** Blocks until the upload is complete or has failed. Call it once. */
    void take() {
        LOG.infof("Taking a snapshot: id=%016x appliedIndex=%d", upload.id(), upload.fromIndex());
        try {
            upload.complete(taken());
            LOG.infof("Snapshot taken: id=%016x bytes=%d", upload.id(), upload.bytes());
        } catch (IOException | RuntimeException e) {
            if (upload.hasFailed()) {
                LOG.infof("Snapshot dropped before its end: id=%016x bytes=%d", upload.id(), upload.bytes());
            } else {
                LOG.errorf("The snapshot could not be taken: id=%016x cause=%s", upload.id(), e.getMessage());
                upload.fail(String.valueOf(e.getMessage()));
            }
        }
    }

    private SnapshotContents taken() throws IOException {
        var applied = new AppliedPoints(upload.point());
        Optional<RunningCheck> verification = source.verification().get();
        BaseBackupReader.Written backup;
        try (var sampling = new Periodic()) {
            sampling.start("snapshot-points", SAMPLE_PERIOD, () -> sample(applied));
            sampling.start(
                    "snapshot-stall",
                    StalledBackup.PERIOD,
                    new StalledBackup(source.server(), upload::bytes, this::giveWay)::check);
            checkSource(verification);
            backup = BaseBackupReader.write(
                    source.server(), source.currentRateKib(), bytes -> send(bytes, verification));
        }
        LogPoint point = applied.coveredBy(backup.end())
                .orElseThrow(() -> new IOException("The backup ends before the applied position: take it again"));
        if (verification.isPresent()) {
            verification.get().awaitIntact(); // No peer installs a snapshot before it is complete.
        }
        if (backup.hasInvalidPages()) { // They are harmless, or newer than the first verification.
            source.verification()
                    .get()
                    .orElseThrow(() -> new IOException("A page has a wrong checksum"))
                    .awaitIntact();
        }
        SnapshotMark mark = Blocking.await(source.mark().apply(point.slot()), MARK_MAX, "The replica returned no mark")
                .orElseThrow(() -> new IOException("The configuration changed meanwhile: take it again"));
        return new SnapshotContents(upload.bytes(), checksum.finish(), mark, point);
    }

    private void send(ByteBuffer bytes, Optional<RunningCheck> verification) throws IOException {
        if (upload.bytes() >= uncheckedFrom) {
            checkSource(verification);
        }
        checksum.update(bytes);
        upload.write(bytes);
    }

    /** Waits until the verification is far enough ahead, or has ended. */
    private void checkSource(Optional<RunningCheck> verification) throws IOException {
        waitsForCheck = true;
        while (verification.isPresent()
                && !verification.get().awaitRead(upload.bytes() + CHECK_LEAD_BYTES, CHECK_POLL)
                && !mayPassCheck) {
            upload.requireNoFailure();
        }
        waitsForCheck = false;
        folder.requireSpace(); // PostgreSQL keeps all WAL until the backup ends.
        uncheckedFrom = upload.bytes() + SnapshotFolder.SPACE_CHECK_BYTES;
    }

    /** The verification may itself wait for {@code DROP DATABASE}. The backup then goes ahead, and waits for it at its end. */
    private void giveWay(String reason) {
        if (waitsForCheck) {
            mayPassCheck = true;
        } else {
            upload.fail(reason);
        }
    }

    private void sample(AppliedPoints applied) {
        try {
            applied.add(source.applied().point());
        } catch (IOException changesItsRole) {
            LOG.debugf("The snapshot keeps an earlier point: cause=%s", changesItsRole.getMessage());
        }
    }
}
