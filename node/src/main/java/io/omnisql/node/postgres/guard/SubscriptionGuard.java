package io.omnisql.node.postgres.guard;

import io.omnisql.base.health.Warning;
import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps subscriptions from losing rows in a failover. A worker confirms to the publisher what it has committed, and the publisher never
 * sends that again. So its commits must wait for the log, which they do not with PostgreSQL's default, {@code synchronous_commit = off}.
 *
 * <p>The primary changes that option, and ends the workers before it commits the change. So if the change is decided, all commits that
 * did not wait are decided too. If a new primary lacks the change, it may also lack confirmed rows, and disables the subscription.
 *
 * <p>Both changes need a transaction id and a lock. If one fails, the primary serves, and the guard repeats it. There is one guard for
 * each run of a primary. Thread-safe.
 */
public final class SubscriptionGuard {
    private static final Logger LOG = Logger.getLogger(SubscriptionGuard.class);
    private static final Duration CHANGE_MAX = Duration.ofSeconds(10);

    private static final String UNSAFE = """
            SELECT s.oid, subname, datname, subenabled FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid
             WHERE lower(subsynccommit) NOT IN ('on', 'true', 'yes', '1', 'remote_write', 'remote_apply')""";

    private static final String END_WORKERS = """
            SELECT pg_terminate_backend(pid, 3000) FROM pg_stat_subscription WHERE subid = ?::oid AND pid IS NOT NULL""";

    private static final Warning UNSECURED = new Warning(
            "subscription_not_secured",
            "A subscription runs without synchronous_commit = on, so a failover can lose its rows. The leader cannot change it."
                    + " Look for exhausted transaction ids, or a lock on the subscription; the log has its name and the cause");

    private final PostgresServer server;

    /** The subscriptions whose last change has failed. */
    private volatile Set<Long> failed = Set.of();

    /** Those that the previous primary had not secured, and that are still enabled; null until they are known. Guarded by this. */
    private @Nullable Set<Long> inherited;

    private record Subscription(long oid, String name, String database, boolean isEnabled) {}

    /** For a primary that has admitted no client yet. */
    public SubscriptionGuard(PostgresServer server) {
        this.server = server;
    }

    /** Disables the subscriptions that the previous primary had not secured. All clients wait for it, so it ends at the first failure. */
    public synchronized void disableUnsecured() throws IOException {
        List<Subscription> unsafe = unsafe();
        Set<Long> remaining = inherited(unsafe);
        for (Subscription subscription : unsafe) {
            if (remaining.contains(subscription.oid)) {
                disable(subscription);
                remaining.remove(subscription.oid);
            }
        }
    }

    /** Completes {@link #disableUnsecured}, and makes the commits of all subscriptions wait for the log. */
    public synchronized void secure() throws IOException {
        List<Subscription> unsafe = unsafe();
        Set<Long> remaining = inherited(unsafe);
        Set<Long> failures = new HashSet<>();
        for (Subscription subscription : unsafe) {
            try {
                if (remaining.contains(subscription.oid)) {
                    disable(subscription);
                    remaining.remove(subscription.oid);
                }
                secure(subscription);
            } catch (IOException e) {
                failures.add(subscription.oid);
                if (!failed.contains(subscription.oid)) {
                    LOG.warnf(
                            "Subscription could not be changed to synchronous_commit = on, retrying: database=%s subscription=%s cause=%s",
                            subscription.database, subscription.name, e.getMessage());
                }
            }
        }
        failed = failures;
    }

    /** One warning while a change fails. Does not block. */
    public List<Warning> warnings() {
        return failed.isEmpty() ? List.of() : List.of(UNSECURED);
    }

    private Set<Long> inherited(List<Subscription> unsafe) {
        Set<Long> enabled = unsafe.stream()
                .filter(Subscription::isEnabled)
                .map(Subscription::oid)
                .collect(Collectors.toCollection(HashSet::new));
        if (inherited != null) {
            enabled.retainAll(inherited);
        }
        inherited = enabled;
        return enabled;
    }

    private void disable(Subscription subscription) throws IOException {
        try (JdbcSession change = open(subscription)) {
            change.execute("SET synchronous_commit = local");
            change.execute("ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " DISABLE");
        }
        LOG.errorf(
                "Disabling a subscription that ran without synchronous_commit = on when the leader was lost. It may lack rows;"
                        + " compare its tables with the publisher's before you enable it: database=%s subscription=%s",
                subscription.database, subscription.name);
    }

    private void secure(Subscription subscription) throws IOException {
        try (JdbcSession change = open(subscription)) {
            change.execute("BEGIN");
            change.execute("ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " SET (synchronous_commit = on)");
            // New workers wait for this transaction's lock on the subscription.
            if (change.list(END_WORKERS, ended -> ended.getBoolean(1), subscription.oid)
                    .contains(false)) {
                throw new IOException("its workers have not ended");
            }
            change.execute("COMMIT");
        }
        LOG.infof(
                "Subscription changed to synchronous_commit = on: database=%s subscription=%s",
                subscription.database, subscription.name);
    }

    private JdbcSession open(Subscription subscription) throws IOException {
        return server.queries().open(subscription.database, CHANGE_MAX);
    }

    private List<Subscription> unsafe() throws IOException {
        return server.queries()
                .list(
                        UNSAFE,
                        row -> new Subscription(row.getLong(1), row.getString(2), row.getString(3), row.getBoolean(4)));
    }
}
