package io.omnisql.node.replication.snapshot;

import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.postgres.client.BackendBuffer;
import io.omnisql.node.postgres.client.PostgresError;
import io.omnisql.node.postgres.client.PostgresSession;
import io.omnisql.node.replication.wal.Lsn;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Reads a physical base backup of PostgreSQL over a replication session, as one tar archive that includes the necessary write-ahead
 * log. PostgreSQL recovers from it to a state at or after the start of the backup.
 */
final class BaseBackup {
    /** The range of MAX_RATE in PostgreSQL, in KiB/s. */
    static final int RATE_KIB_MIN = 32;

    static final int RATE_KIB_MAX = 1 << 20;

    private static final Duration START_MAX = Duration.ofSeconds(10);
    /** The backup starts with a checkpoint, which may take minutes. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    private static final int PARTS_PER_DEADLINE = 64;

    private final PostgresSession session;
    private final OutputStream tar;
    private int archives;
    private boolean isComplete;
    private @Nullable String lastPosition;
    private @Nullable PostgresError error;

    private BaseBackup(PostgresSession session, OutputStream tar) {
        this.session = session;
        this.tar = tar;
    }

    /** Writes the complete backup to {@code tar} and does not close it. Returns a position up to which the backup has the WAL. */
    static long write(PostgresServer server, int rateKib, OutputStream tar) throws IOException {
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
            var backup = new BaseBackup(session, tar);
            backup.run(rateKib);
            return Lsn.parse(backup.lastPosition);
        }
    }

    private void run(int rateKib) throws IOException {
        session.out()
                .query(
                        "BASE_BACKUP (LABEL 'omnisql snapshot', CHECKPOINT 'fast', WAL true, WAIT false, MANIFEST 'no', MAX_RATE "
                                + rateKib + ")");
        int parts = 0;
        char type;
        do {
            if (parts % PARTS_PER_DEADLINE == 0) {
                session.deadline(SILENCE_MAX);
            }
            parts++;
            type = session.next();
            take(type, session.in());
        } while (type != 'Z');
        if (error != null) {
            throw error;
        }
        if (!isComplete || archives != 1) {
            throw new IOException("PostgreSQL's backup ended early, or has tablespaces: archives=" + archives);
        }
    }

    private void take(char type, BackendBuffer message) throws IOException {
        switch (type) {
            case 'd' -> takeData(message);
            case 'c' -> isComplete = true;
            case 'D' -> lastPosition = message.textRow()[0]; // The last row is the end of the backup.
            case 'E' -> error = message.error();
            default -> {
                // Descriptions and completions are not needed.
            }
        }
    }

    private void takeData(BackendBuffer message) throws IOException {
        int start = message.bodyStart();
        switch ((char) message.array()[start]) {
            case 'n' -> archives++;
            case 'd' -> tar.write(message.array(), start + 1, message.messageEnd() - start - 1);
            default -> {
                // A progress report, which is not used.
            }
        }
    }
}
