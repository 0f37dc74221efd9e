package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.restore.StandbyState;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;

/** Gives status, health and metrics access to the node. Empty until the node begins to start. */
@Singleton
public class NodeView {
    /** The answer to a call that needs a running node. */
    public static final Reply.Refused NOT_RUNNING = new Reply.Refused(
            Reply.Reason.UNAVAILABLE, "starting", "the node is starting, stopping, or belongs to no cluster", null);

    private final MeterRegistry registry;
    private final String version;
    private final NodeWarnings warnings;
    private volatile @Nullable Watched watched;
    private volatile @Nullable StandbyState standby;
    private volatile @Nullable GatewayFacts gateway;
    private volatile boolean draining;
    private volatile @Nullable String startProblem;

    @Inject
    NodeView(MeterRegistry registry, @ConfigProperty(name = "quarkus.application.version") String version) {
        this.registry = registry;
        this.version = version;
        this.warnings = new NodeWarnings(registry);
    }

    /** A node, and what its readiness depends on from earlier checks. */
    record Watched(
            NodeFacts facts,
            NodeMetrics metrics,
            CaughtUp caughtUp,
            PostgresReadiness postgres,
            FirstContact contact) {}

    /** Reports this node in status, readiness and metrics from now on. Called again when another node replaces it in this process. */
    public void open(NodeFacts facts) {
        watched = new Watched(
                facts,
                NodeMetrics.bind(registry, facts),
                new CaughtUp(),
                new PostgresReadiness(),
                new FirstContact(System.nanoTime()));
    }

    /** The node stops: from now on it is not ready and has no status. */
    public void close() {
        watched = null;
    }

    /** Reports this standby cluster until {@link #closeStandby}. Its metrics stay until {@link #open}. */
    public void openStandby(StandbyState state) {
        standby = state;
        Gauge.builder(
                        "omnisql.standby.lag.seconds",
                        () -> Objects.<Number>requireNonNullElse(
                                state.progress().lagSeconds(), Double.NaN))
                .description("Age of the newest state of the source that this standby cluster has")
                .register(registry);
        Gauge.builder("omnisql.disk.free.bytes", state::diskFreeBytes)
                .description("Free space on the volume of the data")
                .register(registry);
        Gauge.builder("omnisql.disk.size.bytes", state::diskSizeBytes)
                .description("Size of the volume of the data")
                .register(registry);
    }

    /** The node is no standby cluster any more. */
    public void closeStandby() {
        standby = null;
    }

    /** The standby cluster, while the node is one. */
    public Optional<StandbyState> standby() {
        return Optional.ofNullable(standby);
    }

    /** Reports this gateway in readiness and metrics. */
    public void openGateway(GatewayFacts facts) {
        facts.bindMetrics(registry);
        gateway = facts;
    }

    Optional<GatewayFacts> gateway() {
        return Optional.ofNullable(gateway);
    }

    /** The members of the cluster have changed. */
    public void membersChanged() {
        Watched seen = watched;
        if (seen != null) {
            seen.metrics.bindPeers();
        }
    }

    /** Sets whether clients should use other nodes. */
    public void drain(boolean drain) {
        draining = drain;
    }

    /** Whether clients should use other nodes. */
    public boolean isDraining() {
        return draining;
    }

    /** Says why the node has not started yet; null if nothing is known. */
    public void startProblem(@Nullable String problem) {
        startProblem = problem;
    }

    Optional<String> startProblem() {
        return Optional.ofNullable(startProblem);
    }

    /** The warnings of this process, also while it is a standby cluster. */
    public NodeWarnings warnings() {
        return warnings;
    }

    /** The version of OmniSQL. */
    public String version() {
        return version;
    }

    /** The node, while it runs. */
    public Optional<NodeFacts> facts() {
        return get().map(Watched::facts);
    }

    /** The answer of the running node, or {@link #NOT_RUNNING}. */
    public Reply answer(Function<NodeFacts, Reply> call) {
        return facts().map(call).orElse(NOT_RUNNING);
    }

    Optional<Watched> get() {
        return Optional.ofNullable(watched);
    }
}
