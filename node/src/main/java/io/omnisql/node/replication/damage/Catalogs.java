package io.omnisql.node.replication.damage;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.client.PostgresSession;
import io.omnisql.postgres.jdbc.Visit;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import io.omnisql.postgres.server.Superuser;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * What PostgreSQL's catalogs say about its files at one moment. Other files may differ between nodes: they belong to open transactions,
 * to dropped tables, or were left by a crash. Each read logs in again, because a kept session would answer from its caches.
 */
final class Catalogs {
    private static final Logger LOG = Logger.getLogger(Catalogs.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final Pattern CORRUPTION = Pattern.compile("XX001|XX002");

    /** Damage can cause these errors, but so can a missing locale or a setting. XX000 is the state of any error that names none. */
    private static final Pattern SUSPICIOUS = Pattern.compile("XX...|58P01|58030");

    /** A {@link Visit} ends with these, also for a statement that leaves the database in place. */
    private static final Set<String> GIVEN_WAY = Set.of("57P01", "55006");

    private static final Pattern NAMED_FILE = Pattern.compile("file \"((?:global|base/\\d{1,10})/\\w[\\w.]{0,40})\"");
    private static final long FIRST_USER_OID = 16_384;
    private static final long TRANSACTIONS_PER_FILE = 1 << 20;
    private static final long TRANSACTIONS_PER_BYTE = 4;

    /** A login would wait for an exclusive lock on its database. */
    private static final String DATABASES = """
            SELECT 'base/' || oid, datname, datfrozenxid, datallowconn AND oid NOT IN (
                SELECT objid FROM pg_locks WHERE classid = 'pg_database'::regclass AND locktype = 'object' AND mode = 'AccessExclusiveLock')
            FROM pg_database WHERE datconnlimit <> -2 AND dattablespace = 1663""";

    /** Some kinds of indexes write their WAL only at the end of their build. */
    private static final String RELATIONS = """
            SELECT path FROM pg_class c, pg_relation_filepath(oid) path
            WHERE relpersistence = 'p' AND path NOT LIKE 'pg_tblspc/%'
                AND NOT EXISTS (SELECT FROM pg_index WHERE indexrelid = c.oid AND NOT indisready)""";

    private final PostgresServer server;
    private final Set<String> files = new HashSet<>();
    private final Set<String> unreadFolders = new HashSet<>();
    private final Map<String, Long> commitLog = new HashMap<>();
    private final List<Finding> errors = new ArrayList<>();
    private boolean hasChecksumFailure;
    private @Nullable PostgresError failure;

    private Catalogs(PostgresServer server) {
        this.server = server;
    }

    /** Reads the shared catalogs, and those of the databases in the chosen folders, such as {@code base/5}. */
    static Catalogs read(PostgresServer server, Predicate<String> folders) throws IOException {
        var catalogs = new Catalogs(server);
        try {
            catalogs.readDatabases(folders);
        } catch (PostgresError e) {
            if (!SUSPICIOUS.matcher(e.sqlState()).matches()) {
                throw e;
            }
            catalogs.failure = e;
            catalogs.note("global", e);
        }
        return catalogs;
    }

    static String folderOf(String file) {
        return file.substring(0, Math.max(0, file.lastIndexOf('/')));
    }

    private void readDatabases(Predicate<String> folders) throws IOException {
        int nextTransaction = server.files().control().nextTransaction();
        List<@Nullable String[]> databases;
        try (PostgresSession session = open(Names.MAINTENANCE_DATABASE)) {
            databases = session.rows(DATABASES);
            hasChecksumFailure = !session.rows(
                            "SELECT FROM pg_stat_database WHERE checksum_last_failure > pg_postmaster_start_time()")
                    .isEmpty();
        }
        int age = 0;
        for (@Nullable String[] row : databases) {
            String folder = Objects.requireNonNull(row[0]);
            String name = Objects.requireNonNull(row[1]);
            age = Math.max(age, nextTransaction - Integer.parseUnsignedInt(Objects.requireNonNull(row[2])));
            DataFiles.OF_EACH_DATABASE.forEach(file -> files.add(folder + "/" + file));
            boolean isChosen =
                    folders.test(folder) || (name.equals(Names.MAINTENANCE_DATABASE) && folders.test("global"));
            if (isChosen && !("t".equals(row[3]) && readRelations(folder, name, 1))) {
                unreadFolders.addAll(
                        name.equals(Names.MAINTENANCE_DATABASE) ? List.of(folder, "global") : List.of(folder));
            }
        }
        for (int back = 1; back > 0 && back <= age; ) {
            long last = Integer.toUnsignedLong(nextTransaction - back);
            long inFile = last % TRANSACTIONS_PER_FILE;
            commitLog.put(
                    "%s/%04X".formatted(DataFiles.COMMIT_LOG, last / TRANSACTIONS_PER_FILE),
                    inFile / TRANSACTIONS_PER_BYTE + 1);
            back += (int) inFile + 1;
        }
    }

    /** Returns false if PostgreSQL refuses, for example because the database was dropped meanwhile. */
    private boolean readRelations(String folder, String database, int retries) throws IOException {
        try (Visit visit = server.queries().visit(database);
                PostgresSession session = open(database)) {
            visit.entered(session.pid());
            session.rows(RELATIONS).forEach(row -> files.add(Objects.requireNonNull(row[0])));
            return true;
        } catch (PostgresError e) {
            if (retries > 0 && GIVEN_WAY.contains(e.sqlState())) {
                return readRelations(folder, database, retries - 1);
            }
            note(folder, e);
            return false;
        }
    }

    /** No code of a client runs in these sessions, so a report of corruption is PostgreSQL's own. Any other error needs evidence in a file. */
    private void note(String folder, PostgresError error) throws IOException {
        String message = String.valueOf(error.getMessage());
        if (CORRUPTION.matcher(error.sqlState()).matches() || namesBrokenFile(error.sqlState(), message)) {
            errors.add(new Finding(Finding.Kind.UNREADABLE, folder, message));
        } else {
            LOG.debugf("A check cannot read the catalogs of a database: folder=%s cause=%s", folder, message);
        }
    }

    private boolean namesBrokenFile(String sqlState, String message) throws IOException {
        var data = new DataFiles(server.files());
        Matcher named = NAMED_FILE.matcher(message);
        return named.find()
                && (sqlState.equals("58P01") ? data.size(named.group(1)) < 0 : data.isInvalidMapping(named.group(1)));
    }

    private PostgresSession open(String database) throws IOException {
        Map<String, String> options = Superuser.with(Map.of(
                "application_name",
                "omnisql",
                "session_preload_libraries",
                "",
                "max_parallel_workers_per_gather",
                "0"));
        PostgresSession session = Superuser.open(server.socketAddress(), database, options, ANSWER_MAX);
        session.deadline(ANSWER_MAX);
        return session;
    }

    /** The files that must exist. */
    Set<String> files() {
        return files;
    }

    /** Whether the file belongs to a committed relation. In a database that admits no session, only those of initdb are known. */
    boolean uses(Blocks blocks) {
        String relation = Blocks.relationOf(blocks.file());
        String folder = folderOf(relation);
        return files.contains(relation)
                || (isUnread(folder) && Long.parseLong(relation.substring(folder.length() + 1)) < FIRST_USER_OID);
    }

    /** Like {@link #uses}, but every file of a database that admits no session counts. */
    boolean mayUse(Blocks blocks) {
        return uses(blocks) || isUnread(folderOf(blocks.file()));
    }

    private boolean isUnread(String folder) {
        return failure != null || unreadFolders.contains(folder);
    }

    /** Why not even the list of databases could be read. A check may then still find damage, but cannot call the copy intact. */
    @Nullable
    PostgresError failure() {
        return failure;
    }

    /** The least sizes of the files with the status of transactions, from the oldest unfrozen one to the last checkpoint. */
    Map<String, Long> commitLog() {
        return commitLog;
    }

    /** The errors that point to damaged catalogs. */
    List<Finding> errors() {
        return errors;
    }

    /** Whether PostgreSQL itself has read a page with a wrong checksum since its start. Clients cannot fake this. */
    boolean hasChecksumFailure() {
        return hasChecksumFailure;
    }
}
