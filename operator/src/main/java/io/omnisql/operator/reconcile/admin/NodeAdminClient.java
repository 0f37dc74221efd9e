package io.omnisql.operator.reconcile.admin;

import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.AdminException;
import io.omnisql.admin.client.Json;
import io.omnisql.admin.client.Transport;
import io.omnisql.operator.plan.backup.BackupJob;
import io.omnisql.operator.plan.backup.BackupReport;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.NodeReadiness;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The operator's calls of the admin API, with its time limits and its messages. Changes can be repeated safely, because a node
 * compares its state with the state that the caller expects.
 */
public final class NodeAdminClient {
    /** The reason that {@link #change} returns if the node's release does not have the request. */
    public static final String UNKNOWN_REQUEST =
            "the nodes run an earlier release, which cannot manage this. Upgrade spec.images";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ACT_TIMEOUT = Duration.ofSeconds(20);
    /** Somewhat longer than the node itself waits for a majority. */
    private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(8);

    /** Somewhat longer than the node itself waits for a large extension. */
    private static final Duration DATABASE_TIMEOUT = Duration.ofSeconds(65);

    /** The node first asks all other members and then restarts its replication. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    /** The node first waits until it has left the Services, and then until its sessions have ended their transactions. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(60);

    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    /** Maximum length of the reason for a refusal in logs and events, in characters. */
    private static final int REASON_LENGTH_MAX = 300;

    private final NodeConnections connections = new NodeConnections(Clock.systemUTC());
    private final int port;
    private final int httpPort;

    /** Creates a client that calls the admin API of nodes at {@code port}, and their SQL API at {@code httpPort}. */
    public NodeAdminClient(int port, int httpPort) {
        this.port = port;
        this.httpPort = httpPort;
    }

    /**
     * Address and credentials for one node.
     *
     * @param trust null if the nodes do not encrypt
     */
    public record Access(
            String address, String token, @Nullable NodeTrust trust) {
        @Override
        public String toString() {
            return address; // The token must not reach a log.
        }
    }

    /** Asks the node for its state. The result is empty if the node does not answer in time or the answer is not valid. */
    public CompletableFuture<Optional<MemberAnswer>> observe(Access access) {
        return ask(access, node -> MemberAnswers.of(node.membership()));
    }

    /** Asks the node for the details of its readiness. The result is empty if it does not answer in time or not with JSON. */
    public CompletableFuture<Optional<NodeReadiness>> readiness(Access access) {
        return ask(access, node -> Optional.of(ReadinessAnswers.of(node.readiness())));
    }

    private <T> CompletableFuture<Optional<T>> ask(Access access, Function<AdminClient, Optional<T>> question) {
        AdminClient node = client(access, READ_TIMEOUT);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return question.apply(node);
                    } catch (AdminException e) {
                        return Optional
                                .empty(); // An unreadable answer, for example from another version, counts as none.
                    }
                },
                Thread::startVirtualThread);
    }

    /** Runs a query that returns one number, as this role and on the node's own data. */
    public long count(Access access, String role, String password, String query) throws NodeRefusal {
        String login = Base64.getEncoder().encodeToString((role + ":" + password).getBytes(StandardCharsets.UTF_8));
        URI target = address(access, httpPort).resolve("/v1/sql");
        String body = Json.compactText(Map.of("sql", query, "read_level", "local"));
        try {
            var response =
                    transport(access).send(target, Map.of("Authorization", "Basic " + login), body, READ_TIMEOUT);
            return Json.parse(response.body())
                    .map(answer -> answer.at("/results/0/rows/0/0"))
                    .filter(JsonNode::isIntegralNumber)
                    .orElseThrow(() -> refusal(access, "sql", response.status(), response.body()))
                    .asLong();
        } catch (IOException e) {
            throw unanswered(access, "sql", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unanswered(access, "sql", e);
        }
    }

    /** Makes an empty node join the cluster as a learner. */
    public void join(Access access, String clusterUid, long memberId, List<String> members) throws NodeRefusal {
        act(
                access,
                "join",
                ACT_TIMEOUT,
                node -> node.join(new JoinRequest(UUID.fromString(clusterUid), memberId, members)));
    }

    /** Changes the voters if the current configuration still has the expected ID. Waits until the change is decided. */
    public void reconfigure(Access access, long expectedConfigurationId, List<Member> members) throws NodeRefusal {
        var named = members.stream().map(MemberAnswers::forRequest).toList();
        var request = ReconfigureRequest.withMajorities(expectedConfigurationId, named);
        act(access, "reconfigure", ACT_TIMEOUT, node -> node.reconfigure(request));
    }

    /** Transfers leadership to the given member. */
    public void handOver(Access access, long memberId) throws NodeRefusal {
        act(access, "leadership", ACT_TIMEOUT, node -> node.handOver(memberId));
    }

    /** Makes a node end its client sessions and refuse new ones, or accept clients again. Returns when the sessions have ended. */
    public void drain(Access access, boolean drain) throws NodeRefusal {
        act(access, "drain", DRAIN_TIMEOUT, node -> node.drain(drain));
    }

    /** Asks a standby cluster for its promotion. Returns before that is done. */
    public void promote(Access access, boolean force) throws NodeRefusal {
        act(access, "promote", ACT_TIMEOUT, node -> node.promote(force));
    }

    /** Asks the node about the last major upgrade. The result is empty if it does not answer in time, or runs an earlier release. */
    public CompletableFuture<Optional<UpgradeStatus>> upgradeStatus(Access access) {
        return ask(access, node -> Optional.of(node.upgradeStatus()));
    }

    /** Asks the leader for a major upgrade. Returns before its checks. */
    public void upgrade(Access access, int version, boolean keepsLexemes) throws NodeRefusal {
        act(
                access,
                "upgrade",
                ACT_TIMEOUT,
                node -> node.upgrade(UpgradeRequest.to(version).keepingLexemes(keepsLexemes)));
    }

    /** Starts to undo a major upgrade, unless that would lose a write. */
    public void rollBackUpgrade(Access access) throws NodeRefusal {
        act(access, "upgrade/rollback", ACT_TIMEOUT, node -> node.rollBackUpgrade(false));
    }

    /** Makes the members delete the data from before a major upgrade. */
    public void finishUpgrade(Access access) throws NodeRefusal {
        act(access, "upgrade/finish", ACT_TIMEOUT, AdminClient::finishUpgrade);
    }

    /** Resets a node that is no longer a member: its data is deleted. */
    public void retire(Access access) throws NodeRefusal {
        act(access, "retire", ACT_TIMEOUT, AdminClient::retire);
    }

    /** Makes a member a new cluster of its own. The node refuses if it reaches a quorum or a member with more log entries. */
    public void recoverFromQuorumLoss(Access access, String clusterUid) throws NodeRefusal {
        act(
                access,
                "recover-from-quorum-loss",
                RECOVERY_TIMEOUT,
                node -> node.recoverFromQuorumLoss(UUID.fromString(clusterUid)));
    }

    /**
     * Creates, changes or drops an object in PostgreSQL if its state differs.
     *
     * @param kind {@code roles}, {@code superuser}, {@code schemas} or {@code databases}; {@code parameters/check} only asks
     * @param wanted creates the request for this kind, whose constructor checks the values
     * @return why the object cannot have this state; empty if it has it now
     */
    public Optional<String> change(Access access, String kind, Supplier<Record> wanted) throws NodeRefusal {
        Record request;
        try {
            request = wanted.get();
        } catch (IllegalArgumentException wrong) {
            return Optional.of(line("missing or wrong: " + wrong.getMessage()));
        }
        try {
            client(access, kind.equals("databases") ? DATABASE_TIMEOUT : ROLE_TIMEOUT)
                    .post(kind, request);
            return Optional.empty();
        } catch (AdminException.Refused refused) {
            return switch (refused.status()) {
                case BAD_REQUEST, CONFLICT, NOT_FOUND -> Optional.of(message(refused));
                default -> throw failure(access, kind, refused);
            };
        } catch (AdminException e) {
            throw failure(access, kind, e);
        }
    }

    /** The state of backups without their list. */
    public BackupReport.Summary backupSummary(Access access) throws NodeRefusal {
        var answer = aboutBackups(access, "backups/summary", client(access, READ_TIMEOUT)::backupSummary);
        return BackupAnswers.summary(answer).orElseThrow(() -> unreadableBackups(access));
    }

    /** Starts a base backup, unless one of this name waits, runs or is complete. Returns that one. */
    public BackupJob startBackup(Access access, String name) throws NodeRefusal {
        AdminClient node = client(access, ROLE_TIMEOUT);
        return BackupAnswers.job(aboutBackups(access, "backups", () -> node.startBackup(name)));
    }

    /** The base backup with this id; empty if a change of the leader has ended it. */
    public Optional<BackupJob> backup(Access access, String id) throws NodeRefusal {
        String what = "backups/jobs/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        return aboutBackups(access, what, () -> {
            try {
                return Optional.of(
                        BackupAnswers.job(client(access, READ_TIMEOUT).backupJob(id)));
            } catch (AdminException.Refused refused) {
                if (refused.code().equals("unknown_job")) {
                    return Optional.empty();
                }
                throw refused;
            }
        });
    }

    private static <T> T aboutBackups(Access access, String what, Supplier<T> call) throws NodeRefusal {
        try {
            return call.get();
        } catch (AdminException.Refused refused) {
            throw new NodeRefusal(message(refused));
        } catch (AdminException.Unreadable e) {
            throw unreadableBackups(access);
        } catch (AdminException e) {
            throw failure(access, what, e);
        }
    }

    private static NodeRefusal unreadableBackups(Access access) {
        return new NodeRefusal("the answer of %s about backups cannot be read".formatted(access));
    }

    private void act(Access access, String what, Duration timeout, Consumer<AdminClient> call) throws NodeRefusal {
        try {
            call.accept(client(access, timeout));
        } catch (AdminException e) {
            throw failure(access, what, e);
        }
    }

    private static NodeRefusal failure(Access access, String what, AdminException failed) {
        return switch (failed) {
            case AdminException.Refused refused -> refusal(access, what, refused.status(), refused.body());
            case AdminException.Unreachable _ -> unanswered(access, what, failed.getCause());
            case AdminException.Unreadable _ ->
                new NodeRefusal("the answer of %s to %s cannot be read".formatted(access, what));
        };
    }

    private static NodeRefusal refusal(Access access, String what, int status, String body) {
        return new NodeRefusal("%s refused %s: %d %s".formatted(access, what, status, line(body)), status == CONFLICT);
    }

    private static NodeRefusal unanswered(Access access, String what, @Nullable Throwable cause) {
        return new NodeRefusal(
                cause instanceof InterruptedException
                        ? "interrupted while %s was asked to %s".formatted(access, what)
                        : "%s did not answer the request %s: %s".formatted(access, what, cause));
    }

    /** The message in the response, for users. */
    private static String message(AdminException.Refused refused) {
        return refused.status() == NOT_FOUND
                ? UNKNOWN_REQUEST
                : line(refused.reason().orElse(refused.body()));
    }

    /** The reason as a single line of limited length, so that a node cannot forge other log lines. */
    private static String line(String reason) {
        String text = reason.replaceAll("\\p{Cntrl}+", " ");
        return text.length() <= REASON_LENGTH_MAX ? text : text.substring(0, REASON_LENGTH_MAX) + "…";
    }

    private AdminClient client(Access access, Duration timeout) {
        return new AdminClient(transport(access), address(access, port), access::token).within(timeout);
    }

    private Transport transport(Access access) {
        return new PooledTransport(connections.to(access.trust()));
    }

    private static URI address(Access access, int port) {
        String host = access.address().contains(":") ? "[" + access.address() + "]" : access.address();
        return URI.create((access.trust() == null ? "http" : "https") + "://" + host + ":" + port);
    }
}
