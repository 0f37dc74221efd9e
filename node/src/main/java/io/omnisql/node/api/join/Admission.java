package io.omnisql.node.api.join;

import io.omnisql.admin.join.Credentials;
import io.omnisql.admin.join.JoinToken;
import io.omnisql.admin.join.RedeemRequest;
import io.omnisql.node.api.admin.NodeFacts;
import io.omnisql.node.api.admin.NodeView;
import io.omnisql.node.cluster.membership.Configurations;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jboss.logging.Logger;

/** Decides which machines may join through this member. Its methods block on the disk. Thread-safe. */
final class Admission {
    private static final Logger LOG = Logger.getLogger(Admission.class);
    private static final String ARCHITECTURE = System.getProperty("os.arch");

    private final ClusterSecrets secrets;
    private final IssuedTokens tokens;
    private final String managementAddress;
    private final NodeView view;
    private long lastMemberId;

    private interface MemberCall {
        Reply answer(NodeFacts node, Status status) throws IOException;
    }

    Admission(ClusterSecrets secrets, String managementAddress, NodeView view) {
        this.managementAddress = managementAddress;
        this.secrets = secrets;
        this.tokens = new IssuedTokens(secrets.certificates().path().resolve("join-tokens.json"));
        this.view = view;
    }

    Reply issue(Duration validity) throws IOException {
        return asMember((node, status) -> {
            var token = JoinToken.random(secrets.fingerprint());
            Instant now = Instant.now();
            Instant expires = now.plus(validity).truncatedTo(ChronoUnit.SECONDS);
            if (!tokens.add(token, expires, now)) {
                return Reply.conflict(
                        "too_many_tokens",
                        "this member has " + IssuedTokens.TOKENS_MAX + " join tokens that have not expired",
                        null);
            }
            LOG.infof("Join token issued: expires=%s", expires);
            return new Reply.Done(
                    Map.of("token", token.text(), "address", managementAddress, "expiresAt", expires.toString()));
        });
    }

    /** A caller without a valid token learns nothing about the cluster. No refusal uses the token up. */
    Reply redeem(JoinToken token, RedeemRequest request) throws IOException {
        Optional<Reply> invalid = refusal(tokens.check(token, request.attempt(), Instant.now()));
        if (invalid.isPresent()) {
            return invalid.get();
        }
        return asMember((node, status) -> {
            Optional<String> objection = request.architecture().equals(ARCHITECTURE)
                    ? request.objection(
                            Configurations.membership(status.configuration()),
                            status.node().value())
                    : Optional.of("all members need the processor architecture " + ARCHITECTURE);
            return objection.isPresent() ? Reply.conflict("cannot_join", objection.get(), null) : admit(token, request);
        });
    }

    private Reply admit(JoinToken token, RedeemRequest request) throws IOException {
        Credentials credentials = secrets.read();
        UUID attempt = request.attempt();
        if (attempt == null) {
            return new Reply.Done(Map.of());
        }
        return refusal(tokens.use(token, attempt, Instant.now())).orElseGet(() -> {
            LOG.infof("Join token used: address=%s", request.address());
            return new Reply.Done(credentials);
        });
    }

    /** The configuration does not name learners, so its next id alone would be the same for machines that join at the same time. */
    synchronized Reply reserveMemberId() throws IOException {
        return asMember((node, status) -> {
            long id = Math.max(
                    lastMemberId + 1,
                    Configurations.membership(status.configuration()).nextMemberId());
            while (node.transport().isReachedBy(new NodeId(id))) {
                id++;
            }
            lastMemberId = id;
            return new Reply.Done(Map.of("memberId", id));
        });
    }

    private Reply asMember(MemberCall call) throws IOException {
        NodeFacts node = view.facts().orElse(null);
        Status status = node == null ? null : node.loop().status();
        if (node == null || status == null) {
            return NodeView.NOT_RUNNING;
        }
        if (status.role() == Status.Role.LEARNER) {
            return Reply.conflict("no_member", "this node is not a voting member: use a token of a member", null);
        }
        if (!status.happy()) {
            return Reply.unavailable("no_leader", "this member has no leader: a majority of the members must run");
        }
        return call.answer(node, status);
    }

    static Reply unknownToken() {
        return unauthorized("token_unknown", "this member has not issued the join token");
    }

    private static Optional<Reply> refusal(IssuedTokens.Verdict verdict) {
        return switch (verdict) {
            case VALID -> Optional.empty();
            case UNKNOWN -> Optional.of(unknownToken());
            case USED -> Optional.of(unauthorized("token_used", "the join token has been used"));
            case EXPIRED -> Optional.of(unauthorized("token_expired", "the join token has expired"));
        };
    }

    private static Reply unauthorized(String code, String reason) {
        return new Reply.Refused(
                Reply.Reason.UNAUTHORIZED, code, reason + ". Get a new one with 'omnisql token' at a member", null);
    }
}
