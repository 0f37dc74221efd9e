package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.wal.Lsn;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Reads a physical base backup of PostgreSQL over a replication session, as one tar archive that includes the necessary write-ahead
 * log. PostgreSQL recovers from it to a state at or after the start of the backup.
 */
final class BaseBackupReader {
    /** The range of MAX_RATE in PostgreSQL, in KiB/s. */
    static final int RATE_KIB_MIN = 32;

    static final int RATE_KIB_MAX = 1 << 20;

    private static final Duration START_MAX = Duration.ofSeconds(10);
    /** The backup starts with a checkpoint, which may take minutes. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    private final PostgresSession session;
    private final Sink tar;
    private int archives;

    private @Nullable String lastPosition;
    private boolean hasAllData;
    private boolean hasInvalidPages;

    /**
     * A complete backup.
     *
     * @param end a position up to which it has the WAL
     * @param hasInvalidPages whether PostgreSQL has met a wrong checksum, perhaps in a file that no query needs
     */
    record Written(long end, boolean hasInvalidPages) {}

    /** Takes the bytes of the archive. */
    interface Sink {
        /** May block, which pauses the backup. The bytes are valid only during the call. */
        void write(ByteBuffer bytes) throws IOException;
    }

    private BaseBackupReader(PostgresSession session, Sink tar) {
        this.session = session;
        this.tar = tar;
    }

    /** Writes the complete backup to {@code tar}. */
    static Written write(PostgresServer server, int rateKib, Sink tar) throws IOException {
        // The backup of a standby ends at its recovery point, which moves to the replayed position only when no
        // restartpoint is due.
        try (PostgresSession session = server.session(START_MAX)) {
            session.deadline(SILENCE_MAX);
            if (session.single("SELECT pg_is_in_recovery()").equals("t")) {
                session.execute("CHECKPOINT");
            }
        }
        try (PostgresSession session = server.replicationSession("omnisql-snapshot", START_MAX)) {
            session.deadline(SILENCE_MAX);
            // Keeps the WAL of the backup until its end.
            session.execute("CREATE_REPLICATION_SLOT snapshot_" + session.pid() + " TEMPORARY PHYSICAL (RESERVE_WAL)");
            var backup = new BaseBackupReader(session, tar);
            backup.run(rateKib);
            return new Written(Lsn.parse(backup.lastPosition), backup.hasInvalidPages);
        }
    }

    private void run(int rateKib) throws IOException {
        session.expectLargeAnswer();
        session.query("BASE_BACKUP (LABEL 'omnisql snapshot', CHECKPOINT 'fast', WAL true, WAIT false, MANIFEST 'no'"
                + (rateKib == SnapshotSource.UNLIMITED ? "" : ", MAX_RATE " + rateKib) + ")");
        for (PostgresSession.Reply reply = session.next(); reply.type() != 'Z'; reply = session.next()) {
            switch (reply.type()) {
                case 'd' -> takeData(reply.body());
                case 'D' -> lastPosition = reply.row()[0]; // The last row is the end of the backup.
                case 'c' -> hasAllData = true;
                case 'E' -> takeError(reply.error());
                default -> {} // Descriptions and completions are not needed.
            }
            session.deadline(SILENCE_MAX);
        }
        if (archives != 1) {
            throw new IOException("PostgreSQL's data have tablespaces, which a snapshot cannot hold");
        }
    }

    /** PostgreSQL reports wrong checksums after the end of the backup. */
    private void takeError(PostgresError error) throws PostgresError {
        if (!hasAllData || !error.sqlState().equals("XX001")) {
            throw error;
        }
        hasInvalidPages = true;
    }

    private void takeData(ByteBuffer body) throws IOException {
        switch (body.get()) {
            case 'n' -> archives++;
            case 'd' -> tar.write(body);
            default -> {} // A progress report.
        }
    }
}
