package io.omnisql.node.api.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.omnisql.node.cluster.transport.Traffic;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.damage.DamageMark;
import io.omnisql.node.replication.engine.Replicator;
import io.omnisql.node.replication.slots.AnchorReport;
import io.omnisql.node.replication.snapshot.Snapshots;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics of a running node. */
final class NodeMetrics {
    private final MeterRegistry registry;
    private final NodeFacts facts;
    private final ReplicaLoop loop;
    private final Replicator replicator;

    private NodeMetrics(MeterRegistry registry, NodeFacts facts) {
        this.registry = registry;
        this.facts = facts;
        this.loop = facts.loop();
        this.replicator = facts.replicator();
    }

    /** Registers the metrics. Removes those of an earlier node in this process, so that counters start at 0 as after a restart. */
    static NodeMetrics bind(MeterRegistry registry, NodeFacts facts) {
        var metrics = new NodeMetrics(registry, facts);
        metrics.remove(id -> id.getName().startsWith("omnisql."));
        metrics.replica();
        metrics.elections();
        metrics.bindPeers();
        metrics.replication();
        metrics.damage();
        metrics.slots();
        metrics.requests();
        metrics.storage();
        BackendMetrics.bind(registry, facts.sqlServer());
        facts.sqlServer().setListener(new RequestMetrics(registry));
        facts.log().setListener(new LogMetrics(registry));
        return metrics;
    }

    /** Removes the metrics of former members and registers those of new ones. */
    void bindPeers() {
        List<NodeId> peers = facts.peers().get();
        List<String> names = peers.stream().map(NodeId::toString).toList();
        remove(id -> id.getName().startsWith("omnisql.peer.")
                && id.getTag("peer") != null
                && !names.contains(id.getTag("peer")));
        peers.forEach(this::peer);
    }

    private void remove(Predicate<Meter.Id> condition) {
        registry.getMeters().stream().map(Meter::getId).filter(condition).forEach(registry::remove);
    }

    private void replica() {
        status("omnisql.leader", "1 when this node leads", status -> number(status.isLeading()));
        status("omnisql.accepted.index", "Entries in this node's log", Status::acceptedIndex);
        status("omnisql.compacted.index", "Entries trimmed from the log", Status::compactedIndex);
        status("omnisql.decided.index", "Decided entries that this node knows", Status::decidedIndex);
        status(
                "omnisql.ballot.number",
                "Number of the greatest ballot promised",
                status -> status.promise().number());
        if (!replicator.isReadReplica()) { // A reader never knows a quorum; the value 0 would trigger an alert.
            status(
                    "omnisql.happy",
                    "1 when a quorum is connected that agrees on a leader",
                    status -> number(status.happy()));
        }
        flag("omnisql.reader", "1 when this node is a read replica", replicator::isReadReplica);
        gauge(
                "omnisql.lag.entries",
                "Decided entries, as far as known here or reported by members, that are not applied here",
                facts.progress()::lagEntries);
        gauge("omnisql.inputs.waiting", "Protocol inputs that wait for the next step", loop::queuedInputs);
        counter("omnisql.inputs.refused", "Protocol inputs refused because the queue was full", loop::refusedInputs);
        counter(
                "omnisql.peer.refused.handshakes",
                "Connections that ended before their handshake did",
                facts.transport().traffic()::refusedHandshakes);
    }

    private void elections() {
        gauge(
                "omnisql.election.timeout.seconds",
                "The election timeout in force",
                () -> loop.elections().timeout().toMillis() / 1000.0);
        gauge(
                "omnisql.elections.recent",
                "Elections and handovers in the last ten minutes",
                () -> loop.elections().recent());
        flag("omnisql.overloaded", "1 while this node lacks processor time", loop::isOverloaded);
    }

    private void slots() {
        SlotMetrics.bind(registry, replicator.slots());
        flag(
                "omnisql.slots.unprotected",
                "1 while a promotion of this node would lose a logical slot",
                () -> replicator.slots().coverage() == AnchorReport.Coverage.INCOMPLETE);
    }

    private void damage() {
        DamageMark mark = replicator.damage().mark();
        flag("omnisql.copy.damaged", "1 while this node's copy of the database is damaged", mark::isSet);
        counter("omnisql.copy.damage.found", "Times that this node has found its copy damaged", mark::timesFound);
    }

    private void peer(NodeId peer) {
        String[] tag = {"peer", peer.toString()};
        gauge(
                "omnisql.peer.connected",
                "1 when the peer answered the last heartbeat",
                () -> peerValue(peer, seen -> number(seen.connected())),
                tag);
        gauge(
                "omnisql.peer.accepted.index",
                "Entries in the peer's log; only known at the leader",
                () -> peerValue(peer, seen -> seen.acceptedIndex() < 0 ? Double.NaN : seen.acceptedIndex()),
                tag);
        Traffic.Tally tally = facts.transport().traffic().of(peer);
        String[] in = {"peer", peer.toString(), "direction", "in"};
        String[] out = {"peer", peer.toString(), "direction", "out"};
        counter("omnisql.peer.frames", "Frames after the handshake", tally.framesIn()::sum, in);
        counter("omnisql.peer.frames", "Frames after the handshake", tally.framesOut()::sum, out);
        counter("omnisql.peer.bytes", "Bytes after the handshake", tally.bytesIn()::sum, in);
        counter("omnisql.peer.bytes", "Bytes after the handshake", tally.bytesOut()::sum, out);
        counter(
                "omnisql.peer.links",
                "Connections made with the peer by either side; beyond four they are reconnects",
                tally.links()::sum,
                tag);
    }

    private double peerValue(NodeId peer, ToDoubleFunction<Status.Peer> value) {
        return facts.status().peers().stream()
                .filter(seen -> seen.node().equals(peer))
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private void replication() {
        for (Activity activity : Activity.values()) {
            Supplier<Number> isCurrent = () -> number(replicator.report().activity() == activity);
            String name = StatusReport.text(activity);
            gauge(
                    "omnisql.postgres.activity",
                    "1 for what this node's PostgreSQL does now",
                    isCurrent,
                    "activity",
                    name);
        }
        flag(
                "omnisql.postgres.ready",
                "1 when PostgreSQL accepts sessions and the node has no problem",
                facts::isPostgresReady);
        flag(
                "omnisql.applier.running",
                "1 while decided WAL reaches PostgreSQL",
                () -> facts.applierState() == NodeFacts.ApplierState.RUNNING);
        flag(
                "omnisql.problem",
                "1 while this node cannot do its job; its status says why",
                () -> replicator.report().problem().isPresent());
        flag("omnisql.can.lead", "1 when this node's data allow it to run the primary", replicator.report()::canLead);
        gauge("omnisql.timeline", "Last timeline of the decided WAL", replicator.report()::timeline);
        gauge("omnisql.wal.decided.bytes", "End of the decided WAL", replicator.report()::decidedPosition);
        gauge(
                "omnisql.wal.applied.bytes",
                "Position up to which PostgreSQL has applied the decided WAL",
                replicator.report()::appliedPosition);
        counter(
                "omnisql.wal.read.early.bytes",
                "WAL that this node has appended before its primary sent it",
                replicator.report()::earlyWalBytes);
        gauge(
                "omnisql.applied.index",
                "Entries whose WAL this node's PostgreSQL has applied",
                replicator::appliedIndex);
        flag(
                "omnisql.diverged.data.kept",
                "1 while data that a snapshot has replaced are still on disk",
                replicator.report()::hasKeptData);
    }

    private void requests() {
        gauge("omnisql.sql.connections", "SQL clients that are connected", facts.sqlServer()::sessions);
        gauge("omnisql.gateways", "Gateways that are connected to this node", facts.gateways()::count);
        gauge("omnisql.gateways.clients", "SQL clients of those gateways", facts.gateways()::clients);
        gauge(
                "omnisql.writes.waiting",
                "Writes of this node's clients that wait for their result",
                replicator.report()::writesWaiting);
        gauge("omnisql.reads.waiting", "Reads that wait until they may be executed", replicator.reads()::waiting);
        counter(
                "omnisql.staleness.checks",
                "Read indexes requested to measure the staleness of local reads",
                replicator.reads()::stalenessChecks);
    }

    private void storage() {
        NodeWatch watch = facts.watch();
        gauge(
                "omnisql.database.bytes",
                "Size of the databases on this node's disk",
                () -> watch.answer().databaseBytes());
        gauge(
                "omnisql.postgres.sessions",
                "Sessions of PostgreSQL, including the node's own",
                () -> watch.answer().sessions());
        gauge("omnisql.disk.free.bytes", "Free space on the volume of the data", watch.files()::usableBytes);
        gauge("omnisql.disk.size.bytes", "Size of the volume of the data", watch.files()::totalBytes);
        gauge(
                "omnisql.transaction.id.age",
                "Age of the oldest unfrozen transaction id",
                () -> watch.answer().transactionIdAge());
        gauge(
                "omnisql.multixact.id.age",
                "Age of the oldest unfrozen multixact id",
                () -> watch.answer().multixactIdAge());
        gauge("omnisql.log.segments", "Files of the log", () -> watch.diskUse().segments());
        gauge(
                "omnisql.log.disk.bytes",
                "Size of the log's files",
                () -> watch.diskUse().bytes());
        gauge(
                "omnisql.log.retained.bytes",
                "Approximate size of the entries that the log still holds",
                () -> watch.retained().bytes());
        flag(
                "omnisql.snapshot.taking",
                "1 while a snapshot is taken here",
                () -> snapshots().isTaking());
        gauge(
                "omnisql.snapshot.served.bytes",
                "Bytes taken so far of the snapshot for peers",
                () -> snapshots().servedBytes());
        flag(
                "omnisql.snapshot.fetching",
                "1 while this node waits for a snapshot of another node",
                () -> snapshots().isFetching());
        gauge(
                "omnisql.snapshot.fetched.bytes",
                "Received bytes of the snapshot that this node waits for",
                () -> snapshots().fetchedBytes());
    }

    private Snapshots.Progress snapshots() {
        return replicator.snapshots().progress();
    }

    private void status(String name, String description, ToDoubleFunction<Status> value) {
        gauge(name, description, () -> value.applyAsDouble(facts.status()));
    }

    private void flag(String name, String description, BooleanSupplier value) {
        gauge(name, description, () -> number(value.getAsBoolean()));
    }

    private void gauge(String name, String description, Supplier<Number> value, String... tags) {
        Gauge.builder(name, value).description(description).tags(tags).register(registry);
    }

    /** Micrometer holds the counted object weakly, so it gets this one, which lives as long as the node. */
    private void counter(String name, String description, LongSupplier value, String... tags) {
        FunctionCounter.builder(name, this, ignored -> value.getAsLong())
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private static int number(boolean yes) {
        return yes ? 1 : 0;
    }
}
