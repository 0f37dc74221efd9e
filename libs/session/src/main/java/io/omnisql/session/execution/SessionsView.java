package io.omnisql.session.execution;

import io.omnisql.postgres.server.Names;
import io.omnisql.postgres.server.Superuser;
import io.omnisql.session.idempotency.KeyedWrite;
import io.omnisql.session.plan.Site;
import io.omnisql.session.server.Answer;
import io.omnisql.session.server.Origin;
import io.omnisql.session.server.Script;
import io.omnisql.session.server.Server;
import io.omnisql.session.state.Targets;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Creates the view {@code pg_omnisql.sessions} and its functions in a database when a client first names it there. Thread-safe. */
public final class SessionsView {
    private static final Logger LOG = Logger.getLogger(SessionsView.class);
    private static final int DATABASES_MAX = 2_000;
    private static final Map<String, String> INSTALLER = Superuser.with(Map.of("user", Names.SUPERUSER));

    /** Nodes take the schema for the sign that the database has a store for idempotency keys. */
    private static final String INSTALLATION =
            """
            DO $install$ BEGIN
              IF to_regnamespace('pg_omnisql') IS NULL THEN EXECUTE $keys$%s$keys$; END IF;
              IF to_regprocedure('pg_omnisql.terminate_session(text)') IS NULL THEN EXECUTE $view$%s$view$; END IF;
            END $install$""".formatted(KeyedWrite.STORE, Script.resource(SessionsView.class, "sessions-view.sql"));

    /** The values of {@link Origin#database} that are known to have the view. */
    private final Set<String> installed = ConcurrentHashMap.newKeySet();

    /**
     * Never fails: without a primary the view may exist all the same, and otherwise PostgreSQL tells the client that it does not.
     *
     * @param catchUp waits until this node has all that is committed
     */
    public Future<?> install(Targets targets, Duration limit, Supplier<Future<?>> catchUp) {
        String database = targets.databaseId();
        Server primary =
                targets.servers().view(Set.of()).hasLeader() ? targets.servers().at(Site.LEADER) : null;
        if (primary == null || installed.contains(database)) {
            return Future.succeededFuture();
        }
        return targets.runBeside(primary, INSTALLER, INSTALLATION, limit)
                .map(Answer::rows)
                .onFailure(failure ->
                        LOG.infof("The view pg_omnisql.sessions is not created: cause=%s", failure.getMessage()))
                .transform(created -> catchUp.get().onSuccess(_ -> remember(database, created.succeeded())))
                .otherwiseEmpty();
    }

    private void remember(String database, boolean hasView) {
        if (installed.size() >= DATABASES_MAX) {
            installed.clear();
        }
        if (hasView) {
            installed.add(database);
        }
    }
}
