package io.omnisql.node.restore;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalPosition;
import io.omnisql.node.backup.JobProgress;
import io.omnisql.node.backup.Verifier;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.server.Folders;
import io.omnisql.postgres.server.PostgresServer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Proves a backup by restoring it, with all later WAL, into a scratch folder. Its PostgreSQL has no port, and reaches no other server.
 *
 * @param folder of that PostgreSQL; it exists only during a verification
 * @param servers creates a PostgreSQL in that folder
 */
public record ScratchVerifier(Path folder, RecoveryServers servers) implements Verifier {
    /** The name of the scratch folder within each folder of the node's PostgreSQL. The sidecar's entrypoint knows it too. */
    public static final String FOLDER = "verify";

    private static final Logger LOG = Logger.getLogger(ScratchVerifier.class);
    private static final Duration STATEMENT_MAX = Duration.ofMinutes(1);

    /** It shares memory and disk with the node's PostgreSQL, and its data need not survive a crash. */
    private static final Map<String, String> PARAMETERS = Map.of(
            "shared_buffers",
            "32MB",
            "wal_buffers",
            "1MB",
            "huge_pages",
            "off",
            "max_wal_size",
            "128MB",
            "fsync",
            "off");

    /** A limit of -2 marks a database whose DROP was interrupted. */
    private static final String DATABASES = "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2";

    @Override
    public String verify(Archive archive, BaseBackup backup, JobProgress progress) throws IOException {
        RestorePlan plan = new Planner(archive, Optional.of(backup.id())).asFarAsPossible();
        try (Closeable _ = () -> Folders.delete(folder);
                PostgresServer server = servers.open(PARAMETERS);
                var restoration = new Restoration(archive, plan, server, progress, false)) {
            WalPosition end = restoration.run();
            return "All files match the manifest, PostgreSQL has recovered to " + end + ", and " + openDatabases(server)
                    + " databases answer.";
        }
    }

    private static int openDatabases(PostgresServer server) throws IOException {
        List<@Nullable String[]> databases;
        try (PostgresSession session = server.session(STATEMENT_MAX)) {
            session.deadline(STATEMENT_MAX);
            databases = session.execute(DATABASES);
        }
        for (@Nullable String[] database : databases) {
            try (PostgresSession session = server.session(Objects.requireNonNull(database[0]), STATEMENT_MAX)) {
                session.deadline(STATEMENT_MAX);
                session.execute("SELECT count(*) FROM pg_class");
            }
        }
        return databases.size();
    }

    /** Removes what a verification has left when the node was killed. Must not be called during one. */
    public void removeLeftovers() {
        if (!Files.exists(folder)) {
            return;
        }
        try (Closeable _ = () -> Folders.delete(folder);
                PostgresServer server = servers.open(PARAMETERS)) {
            server.kill();
        } catch (IOException e) {
            LOG.warnf("The scratch folder of a verification could not be removed: cause=%s", e.getMessage());
        }
    }
}
