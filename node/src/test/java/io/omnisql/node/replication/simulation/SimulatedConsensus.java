package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.LogEntryCodec;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.Consensus;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.DurableState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.ProposeResult;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The real protocol core of one process, with a model of its host: the replica loop, the log on disk and the stored base. */
final class SimulatedConsensus implements Consensus {
    /** Elections are faster than in the product, so that a run sees more of them. */
    private static final Settings SETTINGS = new Settings(0, 4, 6, 16 << 10, 64, 1_024, 1 << 20);

    private final Cluster cluster;
    private final NodeProcess process;
    private final Node node;
    private final LogDisk written;
    private final Deque<Batch> pending = new ArrayDeque<>();
    private final Set<Term> endedTerms = new HashSet<>();
    private final OmniPaxos core;
    private final WalProgress progress;
    private Status status;
    private boolean isOutputDue;
    private long decidedIndex;
    private long refusals;
    private long snapshotRequired;

    private record Batch(Output output, long decidedBefore) {}

    SimulatedConsensus(Cluster cluster, NodeProcess process, Node node, WalProgress.Events events) {
        this.cluster = cluster;
        this.process = process;
        this.node = node;
        DurableState recovered = node.log.recover();
        written = new LogDisk(recovered);
        core = new OmniPaxos(node.id, node.first, SETTINGS, recovered);
        progress = new WalProgress(PostgresVersion.DEFAULT, node.base, events);
        SnapshotMark mark = node.baseSnapshot;
        if (mark != null && mark.index() > recovered.decidedIndex()) {
            core.snapshotInstalled(mark);
            checkStandbyIsCovered(node.base);
        } else {
            check(
                    node.base.slot() <= recovered.acceptedIndex(),
                    "The log of %s has lost entries that were applied",
                    node);
            var accepted = new WalProgress(PostgresVersion.DEFAULT, node.base, WalProgress.Events.NONE);
            accepted.add(node.base.slot(), written.read(node.base.slot(), recovered.acceptedIndex()));
            checkStandbyIsCovered(accepted.decided().point());
        }
        progress.add(node.base.slot(), written.read(node.base.slot(), recovered.decidedIndex()));
        progress.durableUntil(recovered.decidedIndex());
        status = core.status();
    }

    /** A real node would take this for a damaged log, and refuse to start. */
    private void checkStandbyIsCovered(LogPoint accepted) {
        Folder folder = node.folder;
        boolean isAhead = node.copy.equals(Copy.STANDBY) && folder != null && folder.last.end() > accepted.end();
        check(!isAhead, "The standby of %s has WAL that was not durable in its log", node);
    }

    /** Passes an input to the core. Its output follows in a later event, together with that of other inputs. */
    void input(Consumer<OmniPaxos> input) {
        input.accept(core);
        if (!isOutputDue && core.hasOutput()) {
            isOutputDue = true;
            process.after(0, this::handleOutput);
        }
    }

    private void handleOutput() {
        isOutputDue = false;
        Output output = core.takeOutput();
        Status before = status;
        status = core.status();
        if (status.isLeading() && !(before.isLeading() && before.promise().equals(status.promise()))) {
            cluster.scheduler.trace(node, "leads " + status.configuration().replicas());
        }
        output.immediate().forEach(each -> send(each.to(), each.message()));
        if (!output.writes().isEmpty() || !output.afterDurable().isEmpty()) {
            write(output);
        }
        if (!output.decided().isEmpty()) {
            decidedIndex = output.decidedFrom() + output.decided().size();
            cluster.checker.decided(output.decidedFrom(), output.decided());
            progress.add(output.decidedFrom(), output.decided());
            cluster.checker.derived(node, progress);
            process.database.decided(progress.decided());
            reportDurable();
        }
        for (Output.CatchUp catchUp : output.catchUps()) {
            List<Entry> entries = written.read(catchUp.from(), catchUp.until());
            if (!entries.isEmpty()) {
                send(catchUp.to(), catchUp.answer(entries));
            }
        }
        output.snapshotsRequired().forEach(each -> snapshotRequired = Math.max(snapshotRequired, each.minimumIndex()));
        output.reads().forEach(process.lease.confirmations::ended);
        input(_ -> {});
    }

    private void send(NodeId to, Message message) {
        if (!cluster.faults.strikes(cluster.scenario.loss())) {
            cluster.send(node.id, to, receiver -> receiver.log.input(peer -> peer.receive(node.id, message)));
        }
    }

    private void write(Output output) {
        written.write(output.writes());
        pending.add(new Batch(output, decidedIndex));
        if (pending.size() == 1) {
            syncLater();
        }
    }

    private void syncLater() {
        int batches = pending.size();
        process.after(cluster.faults.diskMillis(), () -> {
            for (int i = 0; i < batches; i++) {
                Output output = pending.remove().output;
                node.log.write(output.writes());
                output.afterDurable().forEach(each -> send(each.to(), each.message()));
                input(each -> each.persisted(output.token()));
            }
            reportDurable();
            if (!pending.isEmpty()) {
                syncLater();
            }
        });
    }

    private void reportDurable() {
        progress.durableUntil(pending.isEmpty() ? decidedIndex : pending.element().decidedBefore);
    }

    /** The power fails. The disk may have finished some batches. */
    void crash() {
        pending.stream()
                .limit(cluster.random.nextInt(pending.size() + 1))
                .forEach(batch -> node.log.write(batch.output.writes()));
    }

    /** A few of the entries [from, until). */
    List<Entry> read(long from, long until) {
        return written.read(from, Math.min(until, from + 1 + cluster.random.nextInt(16)));
    }

    /** Stores the applied point and deletes the entries before it, whatever the peers still need. */
    void trim() {
        LogPoint applied = progress.trimmable();
        if (applied.slot() > node.base.slot()) {
            node.base = applied;
            node.baseSnapshot = null;
            progress.rebase(applied);
        }
        if (cluster.random.nextBoolean()) {
            input(each -> each.trim(progress.base().slot()));
        }
    }

    /** The mark for a snapshot of this many entries; null if there is none. */
    @Nullable
    SnapshotMark mark(long index) {
        return index > status.decidedIndex() ? null : core.mark(index);
    }

    /** Continues from a snapshot whose data are in place, unless the log has reached it. */
    void skipTo(LogPoint point, SnapshotMark mark) {
        if (point.slot() > status.decidedIndex()) {
            node.base = point;
            node.baseSnapshot = mark;
            process.interruptible();
            input(each -> each.snapshotInstalled(mark));
            progress.skipTo(point);
        }
    }

    @Override
    public Status status() {
        Status seen = status;
        process.preemptible();
        return seen;
    }

    @Override
    public WalProgress progress() {
        return progress;
    }

    @Override
    public void append(Ballot ballot, LogEntry entry) {
        process.interruptible();
        input(each -> {
            boolean isAccepted = !cluster.faults.strikes(cluster.scenario.refusal())
                    && each.append(ballot, cluster.random.nextLong(), LogEntryCodec.encode(entry))
                            instanceof ProposeResult.Accepted;
            if (!(entry instanceof LogEntry.Wal)) {
                cluster.scheduler.trace(
                        node,
                        (isAccepted ? "appends " : "cannot append ")
                                + entry.getClass().getSimpleName());
            }
            if (!isAccepted && status.promise().equals(ballot)) {
                refusals++;
            }
        });
    }

    @Override
    public long refusals() {
        process.preemptible();
        return refusals;
    }

    @Override
    public long snapshotRequired() {
        return snapshotRequired;
    }

    @Override
    public Optional<NodeId> successor(@Nullable NodeId wanted) {
        List<NodeId> members = status.configuration().replicas().stream()
                .filter(member -> !member.equals(node.id) && (wanted == null || member.equals(wanted)))
                .toList();
        return process.engine.mostAdvanced(
                members, progress.decided().point().timelines().isEmpty() ? 0 : 1, cluster.scheduler.nanos());
    }

    /** Takes the last ended term from the report of a peer. */
    void reportAsEnded(@Nullable Term term) {
        if (term != null) {
            endedTerms.add(term);
        }
    }

    @Override
    public boolean isReportedAsEnded(Term term) {
        return endedTerms.contains(term);
    }

    @Override
    public void transferLeadership(NodeId to) {
        input(each -> each.transferLeadership(to));
    }

    @Override
    public String toString() {
        WalProgress.Stage decided = progress.decided();
        return "%s %s of %s, leader %s, entries %d..%d, decided %d (WAL from %d entries, timeline %d), applied %d, snapshot required from %d"
                .formatted(
                        status.role(),
                        status.phase(),
                        status.configuration().replicas(),
                        status.leader(),
                        status.compactedIndex(),
                        status.acceptedIndex(),
                        status.decidedIndex(),
                        decided.index(),
                        decided.point().timeline(),
                        progress.applied().point().slot(),
                        snapshotRequired);
    }
}
