package io.omnisql.admin.client;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.DrainRequest;
import io.omnisql.admin.DrainState;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.LeadershipRequest;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Metrics;
import io.omnisql.admin.PromoteRequest;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.RecoveryRequest;
import io.omnisql.admin.RollbackRequest;
import io.omnisql.admin.SessionList;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.admin.UpgradeStatus;
import io.omnisql.admin.backup.Job;
import io.omnisql.admin.backup.Report;
import io.omnisql.admin.backup.Summary;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Calls the management port of one node. A call blocks: a read for up to 10 seconds, a change for up to 10 minutes. It throws
 * {@link AdminException} if it fails. Immutable and thread-safe.
 */
public final class AdminClient {
    private static final String ROOT = "/admin/v1/";
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(10);

    private final Transport transport;
    private final URI address;
    private final Supplier<String> token;
    private final @Nullable Duration timeout;
    private final Function<AdminException, RuntimeException> translation;

    /** The address has scheme, host and port. The token is asked for when a call needs it. */
    public AdminClient(Transport transport, URI address, Supplier<String> token) {
        this(transport, address, token, null, failure -> failure);
    }

    private AdminClient(
            Transport transport,
            URI address,
            Supplier<String> token,
            @Nullable Duration timeout,
            Function<AdminException, RuntimeException> translation) {
        this.transport = transport;
        this.address = address;
        this.token = token;
        this.timeout = timeout;
        this.translation = translation;
    }

    /** This client with another time limit for all calls. */
    public AdminClient within(Duration limit) {
        return new AdminClient(transport, address, token, limit, translation);
    }

    /** A copy of this client that throws a program's own exceptions. */
    public AdminClient throwing(Function<AdminException, RuntimeException> own) {
        return new AdminClient(transport, address, token, timeout, own);
    }

    /** The token that calls send. */
    public String token() {
        return token.get();
    }

    /** The membership state of the node. */
    public MembershipView membership() {
        return convert(get("membership"), MembershipReader::view);
    }

    /** Makes an empty node a learner of a cluster. Returns before it has caught up. */
    public void join(JoinRequest request) {
        post("join", request);
    }

    /** Changes the voting members, and returns the decided configuration. After {@code learner_not_ready}, try again later. */
    public ClusterMembership reconfigure(ReconfigureRequest request) {
        return convert(post("reconfigure", request), MembershipReader::configuration);
    }

    /** Transfers the leadership to this member, or to the most suitable one if it is null. Returns the id of the new leader. */
    public long handOver(@Nullable Long memberId) {
        return handOver(memberId, false, false);
    }

    /** Like {@link #handOver(Long)}. An immediate handover waits for no checkpoint, and a forced one for no long transaction. */
    public long handOver(@Nullable Long memberId, boolean isImmediate, boolean isForced) {
        return post(
                        "leadership",
                        new LeadershipRequest(
                                memberId, isImmediate ? Boolean.TRUE : null, isForced ? Boolean.TRUE : null))
                .path("leader")
                .asLong();
    }

    /** The sessions of all nodes. */
    public SessionList sessions() {
        return bind(get("sessions"), SessionList.class);
    }

    /** Makes the node end its client sessions and refuse new ones, or accept clients again. */
    public DrainState drain(boolean drain) {
        return bind(post("drain", new DrainRequest(drain)), DrainState.class);
    }

    /** Asks a standby cluster to become one that takes writes. Returns when the request is stored. */
    public void promote(boolean force) {
        post("promote", new PromoteRequest(force));
    }

    /** Resets the data and the identity of a node that is no longer a member. */
    public void retire() {
        post("retire", Map.of());
    }

    /** Makes this member a cluster of its own. It refuses if it reaches a quorum, or a member with more log entries. */
    public void recoverFromQuorumLoss(UUID clusterUid) {
        post("recover-from-quorum-loss", new RecoveryRequest(clusterUid));
    }

    /** The backups, the restorable periods and the jobs. The node also answers if backups are off. */
    public Report backups() {
        return bind(get("backups"), Report.class);
    }

    /** The state of backups. Its size does not depend on their number. */
    public Summary backupSummary() {
        return bind(get("backups/summary"), Summary.class);
    }

    /** Queues a base backup, unless one of this name waits, runs or is complete. Returns the job of either. */
    public Job startBackup(@Nullable String name) {
        return bind(post("backups", name == null ? Map.of() : Map.of("name", name)), Job.class);
    }

    /** Queues the verification of this base backup, or of the newest one if the id is null. */
    public Job verifyBackup(@Nullable String id) {
        return bind(post("backups/verify", id == null ? Map.of() : Map.of("backupId", id)), Job.class);
    }

    /** The current state of a job. The node refuses with {@code unknown_job} if a change of the leader has ended it. */
    public Job backupJob(String id) {
        return bind(get("backups/jobs/" + URLEncoder.encode(id, StandardCharsets.UTF_8)), Job.class);
    }

    /** The state of the last major upgrade. The node also answers while the cluster is stopped for it. */
    public UpgradeStatus upgradeStatus() {
        return bind(get("upgrade"), UpgradeStatus.class);
    }

    /** Starts a major upgrade with its checks, and returns at once. Only the leader accepts it. */
    public UpgradeStatus upgrade(UpgradeRequest request) {
        return bind(post("upgrade", request), UpgradeStatus.class);
    }

    /** Starts to undo a major upgrade. After a write the node refuses with {@code not_reversible}, unless it is forced. */
    public UpgradeStatus rollBackUpgrade(boolean force) {
        return bind(post("upgrade/rollback", new RollbackRequest(force)), UpgradeStatus.class);
    }

    /** Lets the members delete the data from before a major upgrade. */
    public UpgradeStatus finishUpgrade() {
        return bind(post("upgrade/finish", Map.of()), UpgradeStatus.class);
    }

    /** Reads a path below {@code /admin/v1/}. */
    public JsonNode get(String call) {
        return call(call, null);
    }

    /** Posts a record, map or tree to a path below {@code /admin/v1/}. */
    public JsonNode post(String call, Object body) {
        return call(call, Json.compactText(body));
    }

    /** The answer of the readiness check, whether or not the node is ready. It needs no token. */
    public Readiness readiness() {
        URI target = address.resolve(Readiness.PATH);
        Transport.Response response = send(target, Map.of(), null);
        return Readiness.of(Json.parse(response.body()).orElseThrow(() -> refused(target, response)));
    }

    /** The current metrics. They need no token. */
    public Metrics metrics() {
        URI target = address.resolve("/q/metrics");
        Transport.Response response = send(target, Map.of("Accept", "text/plain"), null);
        if (response.status() != 200) {
            throw refused(target, response);
        }
        return new Metrics(response.body());
    }

    private JsonNode call(String call, @Nullable String json) {
        URI target = address.resolve(ROOT + call);
        Transport.Response response = send(target, Map.of("Authorization", "Bearer " + token()), json);
        if (response.status() / 100 != 2) {
            throw refused(target, response);
        }
        return Json.parse(response.body()).orElseThrow(() -> refused(target, response));
    }

    private Transport.Response send(URI target, Map<String, String> headers, @Nullable String json) {
        Duration usual = json == null ? READ_TIMEOUT : CHANGE_TIMEOUT;
        try {
            return transport.send(target, headers, json, Objects.requireNonNullElse(timeout, usual));
        } catch (IOException e) {
            throw translation.apply(new AdminException.Unreachable(address, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw translation.apply(new AdminException.Unreachable(address, e));
        }
    }

    private <T> T bind(JsonNode answer, Class<T> type) {
        return convert(answer, tree -> Json.bind(tree, type));
    }

    private <T> T convert(JsonNode answer, Function<JsonNode, T> reader) {
        try {
            return reader.apply(answer);
        } catch (IllegalArgumentException | JacksonException e) {
            throw translation.apply(new AdminException.Unreadable(e));
        }
    }

    private RuntimeException refused(URI target, Transport.Response response) {
        return translation.apply(new AdminException.Refused(target, response));
    }
}
