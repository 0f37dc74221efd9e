package io.omnisql.node.api.admin;

import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.replication.damage.DamageChecks;
import io.omnisql.node.replication.engine.Replicator;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/** The admin API for checking this node's copy of the database. */
@Singleton
public class VerifyApi {
    private final AdminRoutes admin;
    private final NodeView view;

    @Inject
    VerifyApi(AdminRoutes admin, NodeView view) {
        this.admin = admin;
        this.view = view;
    }

    void register(@Observes ManagementInterface management) {
        admin.add(
                management.router(),
                HttpMethod.GET,
                "verify",
                (path, body) -> view.answer(
                        node -> new Reply.Done(node.replicator().damage().report())));
        admin.add(
                management.router(),
                HttpMethod.POST,
                "verify",
                (path, body) -> view.answer(node -> start(node.replicator())));
    }

    private static Reply start(Replicator node) {
        if (!PostgresReadiness.isServing(node.report().activity())
                && !node.damage().mark().isSet()) {
            return Reply.unavailable("starting", "this node's PostgreSQL is neither a primary nor a standby now");
        }
        return new Reply.Done(
                node.damage().verify(DamageChecks.Purpose.ADMINISTRATOR).report());
    }
}
