package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.Replication;
import io.omnisql.node.replication.ReplicationState;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The node's metrics. */
@Singleton
public class NodeMetrics {
    private final MeterRegistry registry;

    @Inject
    NodeMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Registers the metrics of a node. Removes those of an earlier node in this process, so that counters start at 0 as after a restart.
     */
    void bind(NodeFacts facts) {
        registry.getMeters().stream()
                .filter(meter -> meter.getId().getName().startsWith("omnisql."))
                .toList()
                .forEach(registry::remove);
        replica(facts.loop());
        if (!facts.replication()
                .isReadReplica()) { // A reader never knows a quorum; the value 0 would trigger an alert.
            status(
                    facts.loop(),
                    "omnisql.happy",
                    "1 when a quorum is connected that agrees on a leader",
                    status -> number(status.happy()));
        }
        bindPeers(facts);
        gauge("omnisql.sql.connections", "SQL clients that are connected", facts.sqlServer()::sessions);
        gauge(
                "omnisql.reader",
                "1 when this node is a read replica",
                () -> number(facts.replication().isReadReplica()));
        gauge(
                "omnisql.lag.entries",
                "Decided entries, as far as known here or reported by members, that are not applied here",
                facts.outside()::lagEntries);
        replication(facts);
        requests(facts.state());
        storage(facts.outside());
        snapshots(facts.outside());
        unused(facts.replication());
        facts.sqlServer().setListener(new RequestMetrics(registry));
        facts.log().setListener(new LogMetrics(registry));
    }

    /** Removes the metrics of former members and registers those of new ones. */
    void bindPeers(NodeFacts facts) {
        List<NodeId> peers = facts.peers().get();
        List<String> names = peers.stream().map(NodeId::toString).toList();
        registry.getMeters().stream()
                .filter(meter -> meter.getId().getName().startsWith("omnisql.peer."))
                .filter(meter ->
                        !names.contains(Objects.requireNonNullElse(meter.getId().getTag("peer"), "")))
                .toList()
                .forEach(registry::remove);
        peers.forEach(peer -> peer(facts.loop(), peer));
        new PeerMetrics(registry, facts.traffic()).bind(peers);
    }

    private void replication(NodeFacts facts) {
        ReplicationState state = facts.state();
        for (ReplicationState.Activity activity : ReplicationState.Activity.values()) {
            Gauge.builder("omnisql.postgres.activity", () -> number(state.activity() == activity))
                    .description("1 for what this node's PostgreSQL does now")
                    .tag("activity", StatusReport.text(activity))
                    .register(registry);
        }
        gauge(
                "omnisql.postgres.ready",
                "1 when PostgreSQL accepts sessions and the node has no problem",
                () -> number(facts.isPostgresReady()));
        gauge(
                "omnisql.applier.running",
                "1 while decided WAL reaches PostgreSQL",
                () -> number(facts.applierState() == NodeFacts.ApplierState.RUNNING));
        gauge(
                "omnisql.problem",
                "1 while this node cannot do its job; its status says why",
                () -> number(state.problem().isPresent()));
        gauge("omnisql.can.lead", "1 when this node's data allow it to run the primary", () -> number(state.canLead()));
        gauge("omnisql.timeline", "Last timeline of the decided WAL", state::timeline);
        gauge("omnisql.wal.decided.bytes", "End of the decided WAL", state::decidedPosition);
        gauge(
                "omnisql.wal.applied.bytes",
                "Position up to which PostgreSQL has applied the decided WAL",
                state::appliedPosition);
        gauge(
                "omnisql.applied.index",
                "Entries whose WAL this node's PostgreSQL has applied",
                facts.replication()::appliedIndex);
        gauge(
                "omnisql.durable.applied.index",
                "Applied entries whose effect survives power loss",
                state::durableAppliedIndex);
        gauge(
                "omnisql.diverged.data.kept",
                "1 while data that a snapshot has replaced are still on disk",
                () -> number(state.hasKeptData()));
    }

    private void requests(ReplicationState state) {
        gauge(
                "omnisql.writes.waiting",
                "Writes of this node's clients that wait for their result",
                state::writesWaiting);
        gauge("omnisql.reads.waiting", "Reads that wait until they may be executed", state::readsWaiting);
        FunctionCounter.builder("omnisql.staleness.checks", state, ReplicationState::stalenessChecks)
                .description("Read indexes requested to measure the staleness of local reads")
                .register(registry);
    }

    /** Dashboards and alerts of users may name these metrics, so they have the values of a healthy node. */
    private void unused(Replication replication) {
        gauge("omnisql.divergences", "Always 0: nodes are physical copies", () -> 0);
        gauge("omnisql.compared.slots", "The applied index: nodes are physical copies", replication::appliedIndex);
        gauge(
                "omnisql.tables.confirmed.slot",
                "The applied index: nodes are physical copies",
                replication::appliedIndex);
        Gauge.builder("omnisql.slow", () -> 0)
                .baseUnit("seconds")
                .description("Always 0: a slow write does not hold up the log")
                .register(registry);
    }

    private void storage(NodeFacts.Outside outside) {
        gauge("omnisql.database.bytes", "Size of the databases on this node's disk", outside::databaseBytes);
        gauge(
                "omnisql.postgres.sessions",
                "Sessions of PostgreSQL, including the node's own",
                outside::postgresSessions);
        gauge(
                "omnisql.log.segments",
                "Files of the log",
                () -> outside.logDiskUse().segments());
        gauge(
                "omnisql.log.disk.bytes",
                "Size of the log's files",
                () -> outside.logDiskUse().bytes());
        gauge(
                "omnisql.log.retained.bytes",
                "Approximate size of the entries that the log still holds",
                () -> outside.logRetained().bytes());
    }

    private void snapshots(NodeFacts.Outside outside) {
        gauge(
                "omnisql.snapshot.taking",
                "1 while a snapshot is taken here",
                () -> number(outside.snapshots().isTaking()));
        gauge(
                "omnisql.snapshot.served.bytes",
                "Size of the snapshot for peers on this node's disk",
                () -> outside.snapshots().servedBytes());
        gauge(
                "omnisql.snapshot.fetching",
                "1 while this node waits for a snapshot of another node",
                () -> number(outside.snapshots().isFetching()));
        gauge(
                "omnisql.snapshot.fetched.bytes",
                "Received bytes of the snapshot that this node waits for",
                () -> outside.snapshots().fetchedBytes());
    }

    private void replica(ReplicaLoop loop) {
        status(loop, "omnisql.leader", "1 when this node leads", status -> number(status.isLeading()));
        status(loop, "omnisql.accepted.index", "Entries in this node's log", Status::acceptedIndex);
        status(loop, "omnisql.compacted.index", "Entries trimmed from the log", Status::compactedIndex);
        status(loop, "omnisql.decided.index", "Decided entries that this node knows", Status::decidedIndex);
        status(
                loop,
                "omnisql.ballot.number",
                "Number of the greatest ballot promised",
                status -> status.promise().number());
        gauge("omnisql.inputs.waiting", "Protocol inputs that wait for the next step", loop::queuedInputs);
        FunctionCounter.builder("omnisql.inputs.refused", loop, ReplicaLoop::refusedInputs)
                .description("Protocol inputs refused because the queue was full")
                .register(registry);
    }

    private void status(ReplicaLoop loop, String name, String description, ToDoubleFunction<Status> value) {
        gauge(name, description, () -> {
            Status status = loop.status();
            return status == null ? Double.NaN : value.applyAsDouble(status);
        });
    }

    private void peer(ReplicaLoop loop, NodeId peer) {
        Gauge.builder("omnisql.peer.connected", () -> peerValue(loop, peer, seen -> number(seen.connected())))
                .description("1 when the peer answered the last heartbeat")
                .tag("peer", peer.toString())
                .register(registry);
        Gauge.builder("omnisql.peer.accepted.index", () -> peerValue(loop, peer, NodeMetrics::acceptedIndex))
                .description("Entries in the peer's log; only known at the leader")
                .tag("peer", peer.toString())
                .register(registry);
    }

    private static double acceptedIndex(Status.Peer peer) {
        return peer.acceptedIndex() < 0 ? Double.NaN : peer.acceptedIndex();
    }

    private static double peerValue(ReplicaLoop loop, NodeId peer, ToDoubleFunction<Status.Peer> value) {
        Status status = loop.status();
        if (status == null) {
            return Double.NaN;
        }
        return status.peers().stream()
                .filter(seen -> seen.node().equals(peer))
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }

    private static int number(boolean yes) {
        return yes ? 1 : 0;
    }
}
