package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** Finds libraries that functions in the databases need and that this node's PostgreSQL cannot load. Thread-safe. */
public final class LibraryCheck {
    private static final Logger LOG = Logger.getLogger(LibraryCheck.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

    /** The databases that remain after this time are checked in the next run. */
    private static final Duration RUN_MAX = Duration.ofSeconds(1);

    private static final long INCOMPLETE = -1;
    private static final Pattern LOAD_FAILURE =
            Pattern.compile("(?:could not access file|could not load library|incompatible library) \"([^\"]+)\"");

    /** A node can lead without the library of Insights. */
    private static final String LOAD_STATEMENTS = """
            SELECT DISTINCT format('LOAD %%L', probin) FROM pg_proc
            WHERE oid >= 16384 AND probin IS NOT NULL AND pronamespace IS DISTINCT FROM to_regnamespace('%s')""".formatted(Names.INSIGHTS_SCHEMA);

    private final PostgresServer server;
    private final Queue<String> unchecked = new ArrayDeque<>();
    private final Set<String> loadable = new HashSet<>();
    private final Map<String, String> problemsByDatabase = new TreeMap<>();
    private volatile Optional<String> problem = Optional.empty();

    /** The version of the catalogs at the start of the last round over all databases; {@link #INCOMPLETE} if that round has left one out. */
    private long checkedAt = INCOMPLETE;

    /** Checks nothing yet. */
    public LibraryCheck(PostgresServer server) {
        this.server = server;
    }

    /** The library that an error of PostgreSQL misses, as a problem of the node; empty for any other error. */
    public static Optional<String> problemIn(String error) {
        return LOAD_FAILURE
                .matcher(error)
                .results()
                .findFirst()
                .map(failure -> "PostgreSQL lacks the library " + failure.group(1));
    }

    /** What the runs so far have found. Does not block. */
    public Optional<String> problem() {
        return problem;
    }

    /**
     * Checks the next databases. One that cannot be checked keeps its last result.
     *
     * @param version of the catalogs; negative if unknown. While it stays, no database needs a new library
     */
    public synchronized void run(long version) {
        long deadline = System.nanoTime() + RUN_MAX.toNanos();
        try {
            if (unchecked.isEmpty() && (version < 0 || version != checkedAt || problem.isPresent())) {
                unchecked.addAll(server.queries().databases());
                problemsByDatabase.keySet().retainAll(Set.copyOf(unchecked));
                checkedAt = version;
            }
            while (!unchecked.isEmpty() && System.nanoTime() - deadline < 0) {
                check(unchecked.remove());
            }
        } catch (IOException e) {
            checkedAt = INCOMPLETE;
            LOG.debugf("The libraries could not be checked: cause=%s", e.getMessage());
        }
        Optional<String> found = problemsByDatabase.values().stream().findFirst();
        if (!found.equals(problem)) {
            found.ifPresentOrElse(
                    cause -> LOG.warnf("This node does not lead until a library is installed: cause=%s", cause),
                    () -> LOG.info("PostgreSQL has all its libraries again"));
        }
        problem = found;
    }

    private void check(String database) throws IOException {
        try (JdbcSession session = server.queries().open(database, ANSWER_MAX)) {
            for (String load : session.list(LOAD_STATEMENTS, row -> row.getString(1))) {
                if (!loadable.contains(load)) {
                    session.execute(load);
                    loadable.add(load);
                }
            }
            problemsByDatabase.remove(database);
        } catch (PostgresError e) {
            checkedAt = INCOMPLETE;
            problemIn(e.error().message())
                    .ifPresent(cause -> problemsByDatabase.put(database, cause + " for the database " + database));
        }
    }
}
