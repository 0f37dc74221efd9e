package io.omnisql.node.replication.engine;

import io.omnisql.base.concurrent.Periodic;
import io.omnisql.base.health.Warning;
import io.omnisql.node.postgres.guard.CollationVersions;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's standby sorts text as the primary does. With another version of ICU or of the C library it would read
 * indexes wrongly, and damage them after a promotion. A library counts only if a database uses one of its collations, so that other
 * clusters can change their images node by node.
 *
 * <p>A node whose versions differ from the stored ones first leaves the leadership to the others. If none of them is better, it serves with
 * a warning, so that the owner can rebuild the indexes.
 */
final class CollationCheck {
    private static final Logger LOG = Logger.getLogger(CollationCheck.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    /** After the loss of the primary, the nodes that equal it have this long to elect one of them. Then any node may lead. */
    private static final long FRESH_NANOS = Duration.ofSeconds(10).toNanos();

    /** After the start of this node, the members that have the stored versions have this long to take the leadership. */
    private static final long DEFERRAL_NANOS = Duration.ofSeconds(10).toNanos();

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

    private static final Optional<String> OTHER_THAN_PRIMARY =
            Optional.of("PostgreSQL has other collation versions than the primary; the node's log says what to do");

    private final PostgresServer server;
    private final LocalDatabase database;
    private final BooleanSupplier hasOtherMembers;
    private final CollationVersions stored;
    private volatile @Nullable Long firstOfferNanos;
    private volatile @Nullable Own own;
    private volatile @Nullable Received ofPrimary;
    private volatile Optional<String> problem = Optional.empty();

    /** @param offer the primary or standby that has these versions; the next one may have other libraries */
    private record Own(Object offer, CollationReport versions) {}

    private record Received(CollationReport versions, long nanos) {}

    CollationCheck(PostgresServer server, LocalDatabase database, BooleanSupplier hasOtherMembers) {
        this.server = server;
        this.hasOtherMembers = hasOtherMembers;
        this.stored = new CollationVersions(server);
        this.database = database;
    }

    void start(Periodic periodic, LongSupplier catalogVersion) {
        periodic.start("collation-check", PERIOD, this::run);
        periodic.start("collation-scan", PERIOD, () -> {
            Object offer = offer();
            if (offer != null) {
                stored.run(offer, catalogVersion.getAsLong());
            }
        });
    }

    /** The answer to a standby's report: this node's versions if it runs the primary, otherwise nothing. */
    byte[] answer() {
        Own known = own;
        // The standbys must not take versions for the right ones that this node may be about to give up.
        boolean mayDefer = isStarting() && (!stored.hasScanned() || hasMismatch());
        return known != null && known.offer.equals(database.primary()) && !mayDefer
                ? known.versions.encode()
                : new byte[0];
    }

    /** Takes the leader's {@link #answer}. */
    void received(byte[] answer) {
        if (answer.length > 0) {
            ofPrimary = new Received(CollationReport.decode(answer), System.nanoTime());
        }
    }

    /** The result of the last check. */
    Optional<String> problem() {
        return problem;
    }

    /** The collations whose stored versions this node lacks. Does not block. */
    List<Warning> warnings() {
        return stored.warnings();
    }

    private boolean hasMismatch() {
        return stored.inUse().stream().anyMatch(CollationVersions.Collation::isMismatch);
    }

    private boolean isStarting() {
        Long first = firstOfferNanos;
        return first != null && System.nanoTime() - first < DEFERRAL_NANOS;
    }

    /** The primary or standby that takes clients. */
    private @Nullable Object offer() {
        return database.primary() != null ? database.primary() : database.standby();
    }

    private void run() {
        try {
            CollationReport versions = ownVersions();
            Received primary = ofPrimary;
            if (primary == null || System.nanoTime() - primary.nanos > FRESH_NANOS || database.primary() != null) {
                problem = isStarting() && hasMismatch() && hasOtherMembers.getAsBoolean()
                        ? Optional.of(
                                "PostgreSQL has other collation versions than its data; another member may lead first")
                        : Optional.empty();
            } else if (versions != null) {
                compare(versions, primary.versions);
            }
        } catch (IOException e) {
            LOG.debugf("The collations could not be checked: cause=%s", e.getMessage());
        }
    }

    /** Null while PostgreSQL takes no clients. */
    private @Nullable CollationReport ownVersions() throws IOException {
        Object offer = offer();
        if (offer == null) {
            return null;
        }
        if (firstOfferNanos == null) {
            firstOfferNanos = System.nanoTime();
        }
        Own known = own;
        List<String> samples = known != null && known.offer.equals(offer)
                ? known.versions.samples()
                : server.queries()
                        .single(VERSIONS, row -> row.getString(1))
                        .lines()
                        .toList();
        CollationReport versions = CollationReport.of(samples, stored.inUse());
        own = new Own(offer, versions);
        return versions;
    }

    private void compare(CollationReport versions, CollationReport primary) throws IOException {
        String libraries = versions.librariesOtherThan(primary);
        Optional<String> user = libraries.isEmpty() ? Optional.empty() : databaseThatUses(libraries);
        user = user.or(() -> versions.localeOtherThan(primary));
        if (user.isPresent() && !problem.equals(OTHER_THAN_PRIMARY)) {
            LOG.warnf(
                    "This node is not ready and does not lead, because a database uses collations of ICU (i) or of the C library (c),"
                            + " and the primary has another version. Install the primary's version. To change it, stop all nodes,"
                            + " and afterwards run REINDEX and ALTER COLLATION ... REFRESH VERSION: databaseOrLocale=%s here=%s primary=%s",
                    user.get(), versions, primary);
        }
        problem = user.isPresent() ? OTHER_THAN_PRIMARY : Optional.empty();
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
