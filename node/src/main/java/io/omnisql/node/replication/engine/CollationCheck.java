package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's standby sorts text as the primary does. With another version of ICU or of the C library it would read
 * indexes wrongly, and damage them after a promotion. A library counts only if a database uses one of its collations, so that other
 * clusters can change their images node by node.
 */
final class CollationCheck {
    private static final Logger LOG = Logger.getLogger(CollationCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /** After the loss of the primary, the nodes that equal it have this long to elect one of them. Then any node may lead. */
    private static final long FRESH_NANOS = Duration.ofSeconds(10).toNanos();

    /** A line for each library: PostgreSQL's letter for it, and the version of its first collation. */
    private static final String VERSIONS = """
            SELECT coalesce(string_agg(format('%s %s', collprovider, pg_collation_actual_version(oid)), chr(10)), '')
            FROM pg_collation WHERE oid IN (
                SELECT min(oid) FROM pg_collation WHERE collprovider IN ('c', 'i') AND collversion IS NOT NULL GROUP BY collprovider)""";

    private static final String USES_LIBRARY = """
            SELECT FROM pg_database WHERE datname = current_database() AND strpos(?, datlocprovider) > 0 AND datcollversion IS NOT NULL
            UNION ALL
            SELECT FROM pg_collation c WHERE strpos(?, collprovider) > 0 AND collversion IS NOT NULL AND c.oid IN (
                SELECT attcollation FROM pg_attribute UNION SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass)""";

    private final PostgresServer server;
    private final LocalDatabase database;
    private volatile @Nullable Own own;
    private volatile @Nullable Received ofPrimary;
    private volatile Optional<String> problem = Optional.empty();

    /** @param offer the primary or standby that has these versions; the next one may have other libraries */
    private record Own(Object offer, String versions) {}

    private record Received(String versions, long nanos) {}

    CollationCheck(PostgresServer server, LocalDatabase database) {
        this.server = server;
        this.database = database;
    }

    void start(Periodic periodic) {
        periodic.start("collation-check", PERIOD, this::run);
    }

    /** The answer to a standby's report: this node's versions if it runs the primary, otherwise nothing. */
    byte[] answer() {
        Own known = own;
        return known != null && known.offer.equals(database.primary())
                ? known.versions.getBytes(StandardCharsets.UTF_8)
                : new byte[0];
    }

    /** Takes the leader's {@link #answer}. Earlier releases always answer with nothing. */
    void received(byte[] answer) {
        if (answer.length > 0) {
            ofPrimary = new Received(new String(answer, StandardCharsets.UTF_8), System.nanoTime());
        }
    }

    /** The result of the last check. */
    Optional<String> problem() {
        return problem;
    }

    private void run() {
        try {
            String versions = ownVersions();
            Received primary = ofPrimary;
            if (primary == null || System.nanoTime() - primary.nanos > FRESH_NANOS || database.primary() != null) {
                problem = Optional.empty();
            } else if (versions != null) {
                compare(versions, primary.versions);
            }
        } catch (IOException e) {
            LOG.debugf("The collations could not be checked: cause=%s", e.getMessage());
        }
    }

    /** Null while PostgreSQL takes no clients. */
    private @Nullable String ownVersions() throws IOException {
        Object offer = database.primary() != null ? database.primary() : database.standby();
        if (offer == null) {
            return null;
        }
        Own known = own;
        if (known == null || !known.offer.equals(offer)) {
            known = new Own(offer, server.queries().single(VERSIONS, row -> row.getString(1)));
            own = known;
        }
        return known.versions;
    }

    private void compare(String versions, String primaryVersions) throws IOException {
        String libraries = primaryVersions
                .lines()
                .filter(line -> versions.lines().noneMatch(line::equals))
                .map(line -> line.substring(0, 1))
                .collect(Collectors.joining());
        Optional<String> user = libraries.isEmpty() ? Optional.empty() : databaseThatUses(libraries);
        if (user.isPresent() && problem.isEmpty()) {
            LOG.warnf(
                    "This node is not ready and does not lead, because a database uses collations of ICU (i) or of the C library (c),"
                            + " and the primary has another version. Install the primary's version. To change it, stop all nodes,"
                            + " and afterwards run REINDEX and ALTER COLLATION ... REFRESH VERSION: database=%s here=%s primary=%s",
                    user.get(),
                    versions.lines().toList(),
                    primaryVersions.lines().toList());
        }
        problem = user.map(
                any -> "PostgreSQL has other collation versions than the primary; the node's log says what to do");
    }

    private Optional<String> databaseThatUses(String libraries) throws IOException {
        for (String name : server.queries().databases()) {
            try (JdbcSession session = server.queries().open(name, ANSWER_MAX)) {
                if (!session.list(USES_LIBRARY, _ -> true, libraries, libraries).isEmpty()) {
                    return Optional.of(name);
                }
            }
        }
        return Optional.empty();
    }
}
