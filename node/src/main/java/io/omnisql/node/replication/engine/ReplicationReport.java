package io.omnisql.node.replication.engine;

import io.omnisql.base.health.Warning;
import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.role.RoleMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What status, readiness and metrics report about replication. Each call returns the current value. Thread-safe. */
public final class ReplicationReport {
    private final Replicator.Parts parts;
    private final RoleMachine machine;
    private final LocalDatabase database;
    private final WalProgress progress;
    private final WatchedWrites writes;
    private final BackgroundChecks checks;

    ReplicationReport(
            Replicator.Parts parts,
            RoleMachine machine,
            LocalDatabase database,
            WalProgress progress,
            WatchedWrites writes,
            BackgroundChecks checks) {
        this.parts = parts;
        this.machine = machine;
        this.database = database;
        this.progress = progress;
        this.writes = writes;
        this.checks = checks;
    }

    /** What this node's PostgreSQL does now. */
    public Activity activity() {
        Activity activity = machine.activity();
        boolean isForwarding = database.isForwarding() && parts.askedMembers() == null;
        return activity == Activity.STARTING && isForwarding ? Activity.STANDBY : activity;
    }

    /** Why this node cannot do its job, for example a full disk or a standby that has stopped replaying; empty if it can. */
    public Optional<String> problem() {
        return checks.problem(database.isForwarding() ? null : machine.failure());
    }

    /** The conditions of replication that need a person, although the node serves. Never blocks. */
    public List<Warning> warnings() {
        List<Warning> all = new ArrayList<>();
        all.addAll(database.damage().warnings());
        all.addAll(parts.server().limits().warnings());
        all.addAll(checks.logicalReplicationWarnings());
        all.addAll(checks.collations().warnings());
        all.addAll(database.minorVersion().warnings());
        if (database.primary() != null) {
            all.addAll(database.unlogged().warnings());
        }
        return all;
    }

    /** Whether this node's data allow it to run the primary. */
    public boolean canLead() {
        return machine.canLead() && !database.isTooOld();
    }

    /** The last timeline of the decided WAL; 0 in a new cluster. */
    public int timeline() {
        return progress.decided().point().timeline();
    }

    /** The end of the decided WAL, in bytes. */
    public long decidedPosition() {
        return progress.decided().point().end();
    }

    /** The position, in bytes, up to which this node's PostgreSQL has the decided WAL applied. */
    public long appliedPosition() {
        return progress.applied().point().end();
    }

    /** Number of log entries that this node's PostgreSQL no longer needs after a power failure. */
    public long durableAppliedIndex() {
        return progress.flushed().index();
    }

    /** Bytes of WAL that this node has appended from its primary's files, before the stream had them. */
    public long earlyWalBytes() {
        return database.earlyWalBytes();
    }

    /** Number of watched writes that wait for their result. */
    public int writesWaiting() {
        return writes.size();
    }

    /** Whether data that a snapshot has replaced are still on disk. */
    public boolean hasKeptData() {
        return parts.server().files().hasReplaced();
    }
}
