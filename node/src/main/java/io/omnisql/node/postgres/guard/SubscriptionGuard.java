package io.omnisql.node.postgres.guard;

import io.omnisql.postgres.jdbc.JdbcSession;
import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Keeps subscriptions from losing rows in a failover. A worker confirms to the publisher what it has committed, and the publisher never
 * sends that again. So its commits must wait for the log, which they do not with PostgreSQL's default, {@code synchronous_commit = off}.
 *
 * <p>The primary changes that option, and ends the workers before it commits the change. So if the change is decided, all commits that
 * did not wait are decided too. If a new primary lacks the change, it may also lack confirmed rows, and disables the subscription.
 */
public record SubscriptionGuard(PostgresServer server) {
    private static final Logger LOG = Logger.getLogger(SubscriptionGuard.class);
    private static final Duration CHANGE_MAX = Duration.ofSeconds(10);

    private static final String UNSAFE = """
            SELECT s.oid, subname, datname, subenabled FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid
             WHERE lower(subsynccommit) NOT IN ('on', 'true', 'yes', '1', 'remote_write', 'remote_apply')""";

    private static final String END_WORKERS = """
            SELECT pg_terminate_backend(pid, 3000) FROM pg_stat_subscription WHERE subid = ?::oid AND pid IS NOT NULL""";

    private record Subscription(long oid, String name, String database, boolean isEnabled) {}

    /** Makes the commits of all subscriptions wait for the log. Only for the primary. */
    public void secure() throws IOException {
        for (Subscription subscription : unsafe()) {
            try (JdbcSession change = open(subscription)) {
                change.execute("BEGIN");
                change.execute(
                        "ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " SET (synchronous_commit = on)");
                // New workers wait for this transaction's lock on the subscription.
                if (change.list(END_WORKERS, ended -> ended.getBoolean(1), subscription.oid)
                        .contains(false)) {
                    continue;
                }
                change.execute("COMMIT");
                LOG.infof(
                        "Subscription changed to synchronous_commit = on: database=%s subscription=%s",
                        subscription.database, subscription.name);
            } catch (IOException e) {
                LOG.warnf(
                        "Subscription could not be changed to synchronous_commit = on, retrying: database=%s subscription=%s cause=%s",
                        subscription.database, subscription.name, e.getMessage());
            }
        }
    }

    /** Disables the subscriptions that the previous primary had not secured. Must run before a new primary admits clients. */
    public void disableUnsecured() throws IOException {
        for (Subscription subscription : unsafe()) {
            if (subscription.isEnabled) {
                LOG.errorf(
                        "Disabling a subscription that ran without synchronous_commit = on when the leader was lost. It may lack rows;"
                                + " compare its tables with the publisher's before you enable it: database=%s subscription=%s",
                        subscription.database, subscription.name);
                try (JdbcSession change = open(subscription)) {
                    change.execute("SET synchronous_commit = local");
                    change.execute("ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " DISABLE");
                }
            }
        }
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
