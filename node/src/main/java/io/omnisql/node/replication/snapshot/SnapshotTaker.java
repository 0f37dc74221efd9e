package io.omnisql.node.replication.snapshot;

import io.omnisql.base.concurrent.Blocking;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.replication.damage.Verification;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.SnapshotMark;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Takes a snapshot of this node's PostgreSQL while it continues to serve.
 * <p>The mark is created after the backup: at that time this node has promised a ballot that is not lower than the ballot of any entry
 * that the snapshot covers.
 */
record SnapshotTaker(SnapshotSource source) {
    private static final Logger LOG = Logger.getLogger(SnapshotTaker.class);
    private static final Duration MARK_MAX = Duration.ofSeconds(30);
    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(100);

    /** The check should end first: while a finished backup waits for it, the log may be trimmed beyond the snapshot. */
    private static final Duration CHECK_HEAD_START = Duration.ofMinutes(1);

    /** Writes the snapshot to the spool. Afterwards the spool is complete or has failed. Blocks until then. */
    void take(Spool spool, SnapshotFolder folder) {
        LOG.infof("Taking a snapshot: id=%016x appliedIndex=%d", spool.id(), spool.fromIndex());
        try {
            spool.complete(taken(spool, folder));
            LOG.infof("Snapshot taken: id=%016x bytes=%d", spool.id(), spool.bytes());
        } catch (IOException | RuntimeException e) {
            LOG.errorf("The snapshot could not be taken: id=%016x cause=%s", spool.id(), e.getMessage());
            spool.fail(String.valueOf(e.getMessage()));
        }
    }

    private SnapshotContents taken(Spool spool, SnapshotFolder folder) throws IOException {
        MessageDigest digest = SnapshotFolder.sha256();
        var applied = new AppliedPoints(spool.point());
        Optional<Verification> verification = source.verification().get();
        LogPoint point;
        try (OutputStream out = new DigestOutputStream(spool.begin(folder), digest);
                var sampling = new Periodic()) {
            sampling.start("snapshot-points", SAMPLE_PERIOD, () -> sample(applied));
            if (verification.isPresent()) {
                verification.get().awaitAtMost(CHECK_HEAD_START);
            }
            point = applied.coveredBy(BaseBackup.write(source.server(), source.rateKib(), out))
                    .orElseThrow(() -> new IOException("The backup ends before the applied position: take it again"));
        }
        if (verification.isPresent()) {
            verification.get().awaitIntact(); // No peer installs a snapshot before it is complete.
        }
        SnapshotMark mark = Blocking.await(source.mark().apply(point.slot()), MARK_MAX, "The replica returned no mark")
                .orElseThrow(() -> new IOException("The configuration changed meanwhile: take it again"));
        return new SnapshotContents(spool.bytes(), HexFormat.of().formatHex(digest.digest()), mark, point);
    }

    private void sample(AppliedPoints applied) {
        try {
            applied.add(source.applied().point());
        } catch (IOException changesItsRole) {
            LOG.debugf("The snapshot keeps an earlier point: cause=%s", changesItsRole.getMessage());
        }
    }
}
