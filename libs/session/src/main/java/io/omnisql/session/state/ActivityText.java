package io.omnisql.session.state;

import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.plan.Site;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Target;
import io.omnisql.session.wire.Stages;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the client's last statement back into pg_stat_activity after the node's own. A backend shows the last text that it has parsed, so
 * the node lets it parse the client's again. It does so only when the session has been idle for a while, so a busy one pays nothing.
 * Event loop only.
 */
public final class ActivityText {
    private static final Duration IDLE_MIN = Duration.ofMillis(250);
    private static final Site[] SITES = Site.values();

    /** The client's next request waits for the Parse, so that must not wait for DDL. Nor may the check of a domain in a literal write. */
    private static final String NO_EFFECT =
            "SELECT pg_catalog.set_config('lock_timeout', '1ms', true), pg_catalog.set_config('transaction_read_only', 'on', true)";

    private final Context loop;
    private final Targets targets;
    private final SessionState state;
    private final LastStatement statement;
    private final Replication replication;
    private final Supplier<Duration> callLimit;
    private Map<String, String> settingsBefore = Map.of();
    private long catalogVersion;
    private long idleSinceNanos;
    private boolean isIdle;
    private boolean hasFailed;
    private boolean isScheduled;

    /** @param callLimit the time that a server gets for the node's own statements */
    public ActivityText(
            Context loop,
            Targets targets,
            SessionState state,
            LastStatement statement,
            Replication replication,
            Supplier<Duration> callLimit) {
        this.loop = loop;
        this.targets = targets;
        this.state = state;
        this.statement = statement;
        this.replication = replication;
        this.callLimit = callLimit;
    }

    /** A request begins. */
    public void busy() {
        isIdle = false;
        hasFailed = false;
        settingsBefore = state.changedSettings();
    }

    /** The request has ended with an error. */
    public void failed() {
        hasFailed = true;
    }

    /** The session waits for a request, outside a transaction. */
    public void idle() {
        isIdle = true;
        for (Site site : SITES) {
            if (hiding(site) != null) {
                idleSinceNanos = System.nanoTime();
                catalogVersion = replication.catalogVersion();
                schedule(IDLE_MIN);
            }
        }
    }

    private @Nullable Target hiding(Site site) {
        Target target = targets.get(site);
        return target != null && target.showsOwnStatement() ? target : null;
    }

    private void schedule(Duration delay) {
        if (!isScheduled) {
            isScheduled = true;
            long _ = Stages.schedule(loop, delay, this::restore);
        }
    }

    private void restore() {
        isScheduled = false;
        Duration left = IDLE_MIN.minusNanos(System.nanoTime() - idleSinceNanos);
        if (isIdle && left.toMillis() > 0) {
            schedule(left);
        } else if (isIdle) {
            for (Site site : SITES) {
                Target target = hiding(site);
                if (target != null) {
                    target.showStatement(script(target), callLimit.get());
                }
            }
        }
    }

    private Buffer script(Target target) {
        Statement only = statement.only();
        if (only == null || hasFailed || !state.isAt(target)) {
            return statement.parseAsComment(new Script(), !hasFailed).end();
        }
        return switch (only.kind()) {
            case SET, SHOW, BEGIN, COMMIT, ROLLBACK, SUBTRANSACTION, PREPARE, CURSOR, SESSION ->
                statement.parse(new Script()).end();
            case READ, WRITE, COPY_IN, EXECUTE, OTHER ->
                hasSameNames()
                        ? statement.parse(Script.readCommitted().add(NO_EFFECT)).end()
                        : statement.parseAsComment(new Script(), true).end();
        };
    }

    /** Whether the names in the statement still mean what they did. Otherwise its Parse might log an error that no client has seen. */
    private boolean hasSameNames() {
        return catalogVersion != Replication.CATALOG_CHANGING
                && catalogVersion == replication.catalogVersion()
                && settingsBefore.equals(state.changedSettings());
    }
}
