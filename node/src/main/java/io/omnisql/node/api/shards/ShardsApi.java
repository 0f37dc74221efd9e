package io.omnisql.node.api.shards;

import io.omnisql.node.api.admin.AdminRoutes;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.api.roles.AdminSession;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.postgres.client.PostgresError;
import io.omnisql.postgres.server.Names;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;

/** The call {@code shards} of the admin API. Any node of group 1 answers it. */
@Singleton
public class ShardsApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final AdminRoutes admin;
    private final NodeView view;

    @Inject
    ShardsApi(AdminRoutes admin, NodeView view) {
        this.admin = admin;
        this.view = view;
    }

    void register(@Observes ManagementInterface management) {
        admin.add(management.router(), HttpMethod.GET, "shards", (path, body) -> view.answer(ShardsApi::answer));
    }

    private static Reply answer(NodeFacts node) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (var session = AdminSession.open(node.sqlServer(), Names.SUPERUSER, Names.DATABASE, deadline)) {
            ShardReport report = ShardReport.read(sql -> session.rows(sql).getFirst());
            return switch (report.group()) {
                case null -> Reply.conflict("not_sharded", "this cluster is no group of a sharded database", null);
                case 1 -> new Reply.Done(report);
                case Integer other ->
                    Reply.conflict(
                            "not_first_group",
                            "this cluster is group " + other + " of a sharded database; ask group 1",
                            null);
            };
        } catch (PostgresError e) {
            return Reply.unavailable("shards_unavailable", e.error().message());
        }
    }
}
