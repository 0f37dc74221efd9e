package io.omnisql.node.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.replica.ReplicaLoop;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The node's metrics. Their terms are those of the glossary. */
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
        replica(facts.replica().loop());
        if (!facts.outside().isReader()) { // A reader never knows a quorum; the value 0 would trigger an alert.
            status(
                    facts.replica().loop(),
                    "omnisql.happy",
                    "1 when a quorum is connected that agrees on a leader",
                    status -> number(status.happy()));
        }
        bindPeers(facts);
        gauge(
                "omnisql.applied.index",
                "Entries executed in this node's PostgreSQL",
                facts.replica().appliedIndex()::get);
        gauge(
                "omnisql.divergences",
                "Peers whose results differ from this node's; must be 0",
                () -> facts.divergence().divergences().size());
        gauge(
                "omnisql.compared.slots",
                "Slot up to which results were compared with those of a peer",
                facts.divergence()::comparedSlots);
        gauge(
                "omnisql.writes.waiting",
                "Writes of this node's clients that wait for their result",
                facts.pendingWrites()::size);
        gauge("omnisql.reads.waiting", "Reads that wait until they may be executed", facts.gateway()::readsWaiting);
        FunctionCounter.builder("omnisql.staleness.checks", facts.gateway(), Gateway::stalenessChecks)
                .description("Read indexes requested to measure the staleness of local reads")
                .register(registry);
        gauge("omnisql.sql.connections", "SQL clients that are connected", facts.outside()::sqlConnections);
        gauge(
                "omnisql.reader",
                "1 when this node is a read replica",
                () -> number(facts.outside().isReader()));
        gauge(
                "omnisql.lag.entries",
                "Decided entries, as far as known here or reported by members, that are not executed here",
                facts.outside()::lagEntries);
        edge(facts.outside());
        facts.gateway().setListener(new RequestMetrics(registry));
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
        peers.forEach(peer -> peer(facts.replica().loop(), peer));
        new PeerMetrics(registry, facts.traffic()).bind(peers);
    }

    private void edge(NodeFacts.Outside outside) {
        Gauge.builder(
                        "omnisql.slow",
                        () -> outside.slowCommand().map(NodeFacts.Slow::seconds).orElse(0L))
                .baseUnit("seconds")
                .description("Execution time of the current write; 0 below one second")
                .register(registry);
        gauge(
                "omnisql.postgres.ready",
                "1 when PostgreSQL accepts sessions and answers",
                () -> number(outside.isPostgresReady()));
        gauge(
                "omnisql.applier.running",
                "0 while the applier waits for PostgreSQL",
                () -> number(outside.applierState() == NodeFacts.ApplierState.RUNNING));
        gauge(
                "omnisql.durable.applied.index",
                "Applied entries whose effect survives power loss",
                outside::durableAppliedIndex);
        gauge("omnisql.database.bytes", "Size of the replicated database on this node's disk", outside::databaseBytes);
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
        snapshots(outside);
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
        gauge(
                "omnisql.tables.confirmed.slot",
                "Last slot at which this node's tables were equal to those of a majority",
                outside::tablesConfirmedSlot);
        gauge(
                "omnisql.diverged.data.kept",
                "1 after this node has replaced diverged data, until their copy is deleted",
                () -> number(outside.hasKeptDivergedData()));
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
