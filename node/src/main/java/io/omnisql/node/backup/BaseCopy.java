package io.omnisql.node.backup;

import static java.util.Objects.requireNonNull;

import io.omnisql.backup.archive.BackupWriter;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.backup.leader.Task;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.node.replication.snapshot.StalledBackup;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Streams one {@code BASE_BACKUP} of this node's PostgreSQL, with its manifest and without WAL, to the store. */
final class BaseCopy {
    private static final Duration START_MAX = Duration.ofSeconds(10);
    private static final Duration CHECKPOINT_MAX = Duration.ofMinutes(30);
    private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    private final BackupWriter writer;
    private final JobProgress progress;

    /** The start, one row for each tablespace with its size in KiB, and the end. */
    private final List<@Nullable String[]> rows = new ArrayList<>();

    private final AtomicLong receivedBytes = new AtomicLong();
    private volatile @Nullable String endReason;

    private OutputStream file = OutputStream.nullOutputStream();
    private boolean isManifest;
    private boolean hasAllData;
    private boolean hasInvalidPages;
    private long estimatedBytes;
    private long tarBytes;

    BaseCopy(BackupWriter writer, JobProgress progress) {
        this.writer = writer;
        this.progress = progress;
    }

    /** Returns when all files are in the store. After a wrong checksum the node must prove intact. An interrupt cancels it. */
    Task.Copy run(PostgresServer server, DamageChecks checks) throws IOException {
        stream(server);
        if (hasInvalidPages) { // They are in files that no query needs, or newer than the first verification.
            checks.verify(DamageChecks.Purpose.BACKUP).awaitIntact();
        }
        return new Task.Copy(
                Integer.parseInt(requireNonNull(rows.getFirst()[1])),
                WalPosition.parse(requireNonNull(rows.getFirst()[0])),
                WalPosition.parse(requireNonNull(rows.getLast()[0])),
                tarBytes,
                writer.finish());
    }

    /** A backup that gives way to DROP DATABASE lets PostgreSQL go at once, and fails when the store has answered. */
    void stream(PostgresServer server) throws IOException {
        try (PostgresSession session = server.replicationSession("omnisql-backup", START_MAX);
                var watch = new Periodic()) {
            var stall = new StalledBackup(server, receivedBytes::get, reason -> giveWay(session, reason));
            watch.start("backup-stall", StalledBackup.PERIOD, stall::check);
            receive(session);
        } catch (IOException e) {
            throw endReason == null ? e : new IOException("The base backup waited for the store. " + endReason, e);
        }
    }

    private void giveWay(PostgresSession session, String reason) {
        endReason = reason;
        session.close();
    }

    private void receive(PostgresSession session) throws IOException {
        session.deadline(CHECKPOINT_MAX);
        session.query("BASE_BACKUP (LABEL 'omnisql', CHECKPOINT 'fast', PROGRESS, WAIT false, MANIFEST 'yes')");
        for (PostgresSession.Reply reply = session.next(); reply.type() != 'Z'; reply = session.next()) {
            switch (reply.type()) {
                case 'd' -> takeData(reply.body());
                case 'D' -> rows.add(reply.row());
                case 'c' -> hasAllData = true;
                case 'E' -> takeError(reply.error());
                default -> {} // Descriptions and completions are not needed.
            }
            session.deadline(SILENCE_MAX);
        }
    }

    /** PostgreSQL reports wrong checksums after the end of the backup. */
    private void takeError(PostgresError error) throws PostgresError {
        if (!hasAllData || !error.sqlState().equals("XX001")) {
            throw error;
        }
        hasInvalidPages = true;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The body is a slice of the session's array.
    private void takeData(ByteBuffer body) throws IOException {
        switch (body.get()) {
            case 'n' -> beginTar();
            case 'm' -> {
                file = writer.beginManifest();
                isManifest = true;
            }
            case 'd' -> {
                receivedBytes.addAndGet(body.remaining());
                file.write(body.array(), body.arrayOffset() + body.position(), body.remaining());
                tarBytes += isManifest ? 0 : body.remaining();
                progress.report("copying", tarBytes, Math.max(tarBytes, estimatedBytes));
            }
            default -> {} // A progress report.
        }
    }

    private void beginTar() throws IOException {
        if (rows.size() != 2) {
            throw new IOException("PostgreSQL's data have tablespaces, which a backup cannot hold");
        }
        estimatedBytes = Long.parseLong(requireNonNull(rows.getLast()[2])) << 10;
        file = writer.beginTar();
    }
}
