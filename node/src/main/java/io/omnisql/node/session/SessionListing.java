package io.omnisql.node.session;

import io.omnisql.admin.SessionList;
import io.omnisql.node.session.backend.Target;
import io.omnisql.node.session.routing.Site;
import io.omnisql.postgres.sql.Pin;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Describes the sessions of this node's clients. Each is read on its own event loop, so requests need no lock. */
final class SessionListing {
    private SessionListing() {}

    /** Any thread. */
    static CompletionStage<List<SessionList.Session>> of(SessionRegistry registry, String node) {
        List<CompletableFuture<Optional<SessionList.Session>>> rows = registry.all().stream()
                .map(session -> CompletableFuture.supplyAsync(
                        () -> describe(session, node), task -> session.loop().runOnContext(_ -> task.run())))
                .toList();
        return CompletableFuture.allOf(rows.toArray(CompletableFuture[]::new))
                .thenApply(
                        _ -> rows.stream().flatMap(row -> row.join().stream()).toList());
    }

    private static Optional<SessionList.Session> describe(Session session, String node) {
        String state = session.activity();
        if (state == null || (session.isLocal() && session.targets().isSuperuser())) {
            return Optional.empty();
        }
        SocketAddress client = session.remote();
        Pin pin = session.state().pin();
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
                session.borrower().sharesBackend()));
    }

    private static @Nullable Integer processId(Session session, Site site) {
        Target target = session.targets().get(site);
        return target == null || target.processId() == 0 ? null : target.processId();
    }
}
