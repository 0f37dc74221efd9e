package io.omnisql.omnipaxos.simulation;

import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.LogWrite;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.Output.Outgoing;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.SnapshotMark;
import io.omnisql.omnipaxos.Status;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One node: the core, a host that executes its outputs, a disk, and a table to which decided commands are applied. */
final class SimulatedReplica {
    private final NodeId id;
    private final ConfigurationState first;
    private final Settings settings;
    private final Environment environment;
    private final SimulatedDisk disk;
    private @Nullable OmniPaxos core;
    private int starts;
    private int inputsSinceOutput;
    private long appliedIndex;
    private ReplicaTable table = new ReplicaTable();

    /** The environment of a replica. */
    interface Environment {
        SafetyChecker checker();

        Trace trace();

        Mutation mutation();

        /** Called after a batch was written. The implementation calls {@link #diskDone} later. */
        void writing(SimulatedReplica replica);

        void send(NodeId from, Outgoing outgoing);

        void serve(SimulatedReplica replica, Output.CatchUp catchUp);

        /**
         * Called when the replica needs entries that others have trimmed. The implementation calls {@link #install}
         * later.
         */
        void snapshotRequired(SimulatedReplica replica, Output.SnapshotRequired required);

        void onOutput(SimulatedReplica replica, Output output);
    }

    SimulatedReplica(NodeId id, ConfigurationState first, Settings settings, Environment environment) {
        this.id = id;
        this.first = first;
        this.settings = settings;
        this.environment = environment;
        this.disk = new SimulatedDisk(
                first.configuration().id(), environment.checker().decidedLog());
    }

    NodeId id() {
        return id;
    }

    SimulatedDisk disk() {
        return disk;
    }

    boolean isUp() {
        return core != null;
    }

    int starts() {
        return starts;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    ReplicaTable table() {
        return table;
    }

    /** Returns the status of the core, or null while the node is down. */
    @Nullable
    Status status() {
        return core == null ? null : core.status();
    }

    /** Starts from the disk. Entries below {@code retainedFrom} are not loaded into memory. */
    void start(long retainedFrom) {
        appliedIndex = disk.durable().decidedIndex();
        table = new ReplicaTable();
        disk.durable().log().subList(0, (int) appliedIndex).forEach(table::apply);
        core = new OmniPaxos(id, first, settings, disk.recover(retainedFrom));
        starts++;
        inputsSinceOutput = 0;
        environment.trace().add("%s starts, decided %d", id, appliedIndex);
    }

    /** Simulates a power loss. The disk may have finished some batches without notifying the core. */
    void crash(int batchesThatSurvive) {
        environment.trace().add("%s crashes", id);
        core = null;
        disk.crash(batchesThatSurvive);
        environment.checker().onCrash(this);
    }

    /** Returns a snapshot of the applied state, or null if the core has no mark for it. */
    @Nullable
    State state() {
        SnapshotMark mark = core == null ? null : core.mark(appliedIndex);
        return mark == null ? null : new State(mark, table.copy());
    }

    record State(SnapshotMark mark, ReplicaTable table) {}

    /** Installs the snapshot of another replica and notifies the core. */
    void install(State state) {
        if (core != null && state.mark.index() > appliedIndex) {
            environment.trace().add("%s installs the state %s", id, state.mark);
            appliedIndex = state.mark.index();
            table = state.table.copy();
            input(each -> each.snapshotInstalled(state.mark));
        }
    }

    /** Passes an input to the core if the node is up. Call {@link #handleOutput} afterwards. */
    void input(Consumer<OmniPaxos> input) {
        if (core != null) {
            input.accept(core);
            inputsSinceOutput++;
            environment.checker().onStatus(this, core.status());
        }
    }

    void handleOutput() {
        while (core != null && core.hasOutput()) {
            // The status describes the output only if there was a single input.
            Status status = inputsSinceOutput <= 1 ? core.status() : null;
            Output output = environment.mutation().output(id, core.takeOutput());
            inputsSinceOutput = 0;
            handle(output, status);
            if (core != null) {
                environment.checker().onStatus(this, core.status());
            }
        }
    }

    private void handle(Output output, @Nullable Status status) {
        output.immediate().forEach(each -> environment.checker().onCreated(id, each, status));
        output.afterDurable().forEach(each -> environment.checker().onCreated(id, each, status));
        long compactedBefore = disk.written().compactedIndex();
        if (output.token() != 0) {
            write(new SimulatedDisk.Batch(output.token(), output.writes(), output.afterDurable()));
        } else {
            SafetyChecker.check(
                    output.writes().isEmpty() && output.afterDurable().isEmpty(), "Output: node %s, no token", id);
        }
        output.immediate().forEach(each -> environment.checker().afterWrites(this, each.message()));
        output.afterDurable().forEach(each -> environment.checker().afterWrites(this, each.message()));
        apply(output);
        output.immediate().forEach(this::send);
        for (Output.CatchUp each : output.catchUps()) {
            SafetyChecker.check(
                    each.from() >= compactedBefore,
                    "Output: node %s asks its host for %s, compacted are %d",
                    id,
                    each,
                    compactedBefore);
            environment.serve(this, each);
        }
        output.snapshotsRequired().forEach(each -> environment.snapshotRequired(this, each));
        environment.onOutput(this, output);
    }

    private void write(SimulatedDisk.Batch batch) {
        RoundLogs.Shape before = RoundLogs.Shape.of(disk.written());
        disk.write(batch);
        for (LogWrite write : batch.writes()) {
            environment.trace().add("%s writes %s", id, write);
        }
        environment.checker().onWritten(this, before);
        environment.writing(this);
        if (environment.mutation().liesAboutDurability()) {
            input(each -> each.persisted(batch.token()));
            batch.afterDurable().forEach(this::send);
        }
    }

    private void apply(Output output) {
        environment.checker().onDecided(this, output);
        List<Entry> decided = output.decided();
        if (!decided.isEmpty()) {
            decided.forEach(table::apply);
            appliedIndex += decided.size();
            environment.trace().add("%s decided %d", id, appliedIndex);
        }
    }

    /** Makes the oldest batch durable, notifies the core and sends the waiting messages. */
    void diskDone() {
        if (core == null || disk.isIdle() || disk.hangs()) {
            return;
        }
        SimulatedDisk.Batch batch = disk.becomeDurable();
        input(each -> each.persisted(batch.token()));
        batch.afterDurable().forEach(this::send);
        handleOutput();
    }

    private void send(Outgoing outgoing) {
        environment.checker().onSent(this, outgoing.message());
        environment.send(id, outgoing);
    }

    /** A key-value table that executes each request once. */
    static final class ReplicaTable {
        private final Map<String, String> values = new TreeMap<>();
        private final Map<String, String> requests = new TreeMap<>();

        private ReplicaTable copy() {
            ReplicaTable copy = new ReplicaTable();
            copy.values.putAll(values);
            copy.requests.putAll(requests);
            return copy;
        }

        private void apply(Entry entry) {
            if (entry instanceof Entry.StopSign) {
                return;
            }
            String[] command = SimulatedClients.text(entry).split("\\|", 3);
            if (requests.putIfAbsent(command[0], command[2]) == null) {
                values.put(command[1], command[2]);
            }
        }

        @Nullable
        String get(String key) {
            return values.get(key);
        }
    }
}
