package io.omnisql.node.api.join;

import io.omnisql.admin.join.JoinToken;
import io.omnisql.admin.join.RedeemRequest;
import io.omnisql.node.api.admin.AdminRoutes;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.Reply;
import io.quarkus.vertx.http.ManagementInterface;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The calls of the admin API behind {@code omnisql token} and {@code omnisql join}. They refuse until {@link #open}. */
@Singleton
public class JoinApi {
    private static final Logger LOG = Logger.getLogger(JoinApi.class);

    private final AdminRoutes admin;
    private final NodeView view;
    private volatile @Nullable Admission admission;

    /** How long a new token is valid; null for the usual time. */
    record TokenBody(@Nullable Long validSeconds) {}

    private interface Call {
        Reply answer(Admission open) throws IOException;
    }

    @Inject
    JoinApi(AdminRoutes admin, NodeView view) {
        this.admin = admin;
        this.view = view;
    }

    /** From now on a machine with a join token gets these secrets, at this host:port. */
    public void open(ClusterSecrets secrets, String managementAddress) {
        admission = new Admission(secrets, managementAddress, view);
    }

    void register(@Observes ManagementInterface management) {
        Router router = management.router();
        admin.add(router, HttpMethod.POST, "join-tokens", (path, body) -> issue(Json.read(body, TokenBody.class)));
        admin.add(router, HttpMethod.POST, "member-ids", (path, body) -> ask(Admission::reserveMemberId));
        admin.addWithOwnToken(router, "join-tokens/redeem", this::redeem);
    }

    private Reply issue(TokenBody body) {
        long seconds = Objects.requireNonNullElse(body.validSeconds, JoinToken.USUAL_VALIDITY.toSeconds());
        if (seconds < 1 || seconds > JoinToken.VALIDITY_MAX.toSeconds()) {
            return Reply.badRequest("validSeconds: must be from 1 to " + JoinToken.VALIDITY_MAX.toSeconds());
        }
        return ask(open -> open.issue(Duration.ofSeconds(seconds)));
    }

    private Reply redeem(String bearer, byte[] body) throws IOException {
        Optional<JoinToken> token = JoinToken.parse(bearer);
        if (admission == null || token.isEmpty()) {
            return Admission.unknownToken();
        }
        RedeemRequest request = Json.read(body, RedeemRequest.class);
        return ask(open -> open.redeem(token.get(), request));
    }

    private Reply ask(Call call) {
        Admission open = admission;
        if (open == null) {
            return Reply.conflict(
                    "no_authority", "only a cluster that 'omnisql init' has created has join tokens", null);
        }
        try {
            return call.answer(open);
        } catch (IOException e) {
            LOG.errorf("The files for a join cannot be used: cause=%s", e.toString());
            return Reply.unavailable("failed", "the member cannot use its files: see its log");
        }
    }
}
