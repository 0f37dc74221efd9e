package io.omnisql.node.postgres.guard;

import static java.util.Objects.requireNonNull;

import io.omnisql.node.postgres.Names;
import io.omnisql.node.postgres.PostgresServer;
import io.omnisql.node.postgres.client.PostgresSession;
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
            SELECT pg_terminate_backend(pid, 3000) FROM pg_stat_subscription WHERE subid = $1::oid AND pid IS NOT NULL""";

    private record Subscription(String oid, String name, String database, boolean isEnabled) {}

    /** Makes the commits of all subscriptions wait for the log. Runs in a session of the superuser on the primary. */
    public void secure(PostgresSession session) throws IOException {
        for (Subscription subscription : unsafe(session)) {
            try (PostgresSession change = open(subscription)) {
                change.execute("BEGIN");
                change.execute(
                        "ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " SET (synchronous_commit = on)");
                // New workers wait for this transaction's lock on the subscription.
                if (change.rows(END_WORKERS, subscription.oid).stream().anyMatch(ended -> "f".equals(ended[0]))) {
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
    public void disableUnsecured(PostgresSession session) throws IOException {
        for (Subscription subscription : unsafe(session)) {
            if (subscription.isEnabled) {
                LOG.errorf(
                        "Disabling a subscription that ran without synchronous_commit = on when the leader was lost. It may lack rows;"
                                + " compare its tables with the publisher's before you enable it: database=%s subscription=%s",
                        subscription.database, subscription.name);
                try (PostgresSession change = open(subscription)) {
                    change.execute("SET synchronous_commit = local");
                    change.execute("ALTER SUBSCRIPTION " + Names.quoted(subscription.name) + " DISABLE");
                }
            }
        }
    }

    private PostgresSession open(Subscription subscription) throws IOException {
        PostgresSession session = server.session(subscription.database, CHANGE_MAX);
        session.deadline(CHANGE_MAX);
        return session;
    }

    private static List<Subscription> unsafe(PostgresSession session) throws IOException {
        return session.execute(UNSAFE).stream()
                .map(row -> new Subscription(
                        requireNonNull(row[0]), requireNonNull(row[1]), requireNonNull(row[2]), "t".equals(row[3])))
                .toList();
    }
}
