package io.omnisql.session;

import io.omnisql.admin.SessionList;
import io.omnisql.admin.SessionQuery;
import io.omnisql.admin.SessionQuery.Signal;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.plan.Site;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes and signals the sessions of this node's clients. Each is read on its own event loop, so requests need no lock. */
final class SessionListing {
    private static final SqlError TERMINATED =
            SqlError.of(SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");

    private SessionListing() {}

    /** Any thread. The sessions get the query's signal after they have been described. */
    static CompletionStage<List<SessionList.Session>> of(SessionRegistry registry, String node, SessionQuery query) {
        List<CompletableFuture<Optional<SessionList.Session>>> rows = registry.find(query).entrySet().stream()
                .map(named -> visit(named.getKey(), named.getValue(), node, query))
                .toList();
        return CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new))
                .thenApply(
                        _ -> rows.stream().flatMap(row -> row.join().stream()).toList());
    }

    private static CompletableFuture<Optional<SessionList.Session>> visit(
            Session session, SessionRegistry.Name name, String node, SessionQuery query) {
        Signal signal = query.signal();
        Executor loop = task -> session.context().runOnContext(_ -> task.run());
        return CompletableFuture.supplyAsync(
                        () -> {
                            Optional<SessionList.Session> row =
                                    query.delaysHandover() == null || session.delaysHandover()
                                            ? describe(session, name, node)
                                            : Optional.empty();
                            Future<?> sent =
                                    signal == null || row.isEmpty() ? Future.succeededFuture() : send(session, signal);
                            return sent.transform(_ -> Future.succeededFuture(row))
                                    .toCompletionStage();
                        },
                        loop)
                .thenCompose(row -> row);
    }

    /** A backend notices the end of its connection only after its statement, so that is cancelled too. */
    private static Future<?> send(Session session, Signal signal) {
        if (signal == Signal.CANCEL) {
            return session.cancel();
        }
        boolean isActive = "active".equals(session.activity());
        List<Future<Void>> cancelled =
                targets(session).filter(_ -> isActive).map(Target::cancel).toList();
        session.end(TERMINATED);
        return Future.join(cancelled);
    }

    private static Stream<Target> targets(Session session) {
        return Stream.of(Site.values()).map(session.targets()::get).filter(Objects::nonNull);
    }

    private static Optional<SessionList.Session> describe(Session session, SessionRegistry.Name name, String node) {
        String state = session.activity();
        if (state == null || (session.isLocal() && session.targets().isSuperuser())) {
            return Optional.empty();
        }
        SocketAddress client = session.remote();
        Pin pin = session.state().pin();
        NodeId lastNode = session.state().lastNode();
        Optional<Long> loginNode = targets(session)
                .filter(target -> Objects.equals(name.loginPid(), target.processId()))
                .map(target -> target.server().node().value())
                .findFirst();
        return Optional.of(new SessionList.Session(
                node,
                session.startup().role(),
                session.targets().roleId(),
                session.startup().database(),
                session.state().applicationName(),
                client == null ? null : client.hostAddress(),
                client == null ? null : client.port(),
                state,
                session.lastStatement().text(session.state().dialect().encoding()),
                session.connectedMillis(),
                session.lastStatement().startMillis(),
                processId(session, Site.LEADER),
                processId(session, Site.STANDBY),
                pin == null ? null : pin.reason().name().toLowerCase(Locale.ROOT),
                pin == null || pin.object().isEmpty() ? null : pin.object(),
                session.borrower().sharesBackend(),
                name.id(),
                name.loginPid(),
                loginNode.orElse(null),
                lastNode == null ? null : lastNode.value(),
                session.delaysHandover()));
    }

    private static @Nullable Integer processId(Session session, Site site) {
        Target target = session.targets().get(site);
        return target == null || target.processId() == 0 ? null : target.processId();
    }
}
