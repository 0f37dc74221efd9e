package io.omnisql.node.api.admin;

import io.omnisql.node.cluster.membership.Reply;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The call {@code sessions} of the admin API. */
@Singleton
public class SessionsApi {
    private final AdminRoutes admin;
    private final NodeView view;

    @Inject
    SessionsApi(AdminRoutes admin, NodeView view) {
        this.admin = admin;
        this.view = view;
    }

    void register(@Observes ManagementInterface management) {
        admin.add(management.router(), HttpMethod.GET, "sessions", (_, _) -> view.answer(SessionsApi::list));
    }

    private static Reply list(NodeFacts node) {
        return new Reply.Done(node.sessions().collect().toCompletableFuture().join());
    }
}
