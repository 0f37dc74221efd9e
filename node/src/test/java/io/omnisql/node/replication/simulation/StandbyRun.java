package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.WalCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** One run of PostgreSQL as a standby, and the node's source of its WAL. */
final class StandbyRun implements PostgresRun {
    private final Cluster cluster;
    private final NodeProcess process;
    private final Folder folder;
    private final boolean isSlow;
    private WalRecord replayed;
    private long reported;
    private @Nullable WalCursor cursor;
    private boolean lacksWal;
    private boolean isPromoting;

    /** The recovery begins at an earlier checkpoint. */
    StandbyRun(Cluster cluster, NodeProcess process, Folder folder) {
        this.cluster = cluster;
        this.process = process;
        this.folder = folder;
        this.isSlow = cluster.faults.strikes(0.25);
        this.replayed = folder.present.containing(folder.present.end() - 1 - cluster.random.nextInt(40 << 10));
        check(
                folder.unfinished == null,
                "The standby of %s follows the history file of an unfinished promotion",
                process.node);
        check(
                !folder.lacksCheckpoint || cluster.faults.hasDamaged(),
                "The standby of %s counts as consistent too early",
                process.node);
        check(!folder.hasRecordsAfterHole, "The standby of %s will replay records that follow a hole", process.node);
        check(folder.undecidedFrom == null, "The standby of %s will replay beyond the end of a timeline", process.node);
        folder.lacksCheckpoint = false;
        folder.torn = new byte[0];
        folder.isShutDown = false;
    }

    @Override
    public void advance() {
        if (folder.unfinished != null) {
            return;
        }
        if (isPromoting && cluster.random.nextBoolean()) {
            chooseTimeline();
            return;
        }
        if (folder.isDamaged) {
            return; // PostgreSQL checks for a promotion after each rejected record, so only the replay stops.
        }
        LogPoint source = process.log.progress().durable().point();
        boolean isDelayed = isSlow && cluster.faults.strikes(0.95);
        if (!isDelayed && source.timeline() >= folder.present.branch().timeline()) {
            receive(source);
        }
        if (!cluster.faults.stallsReplay()) {
            replayed = folder.present.completeAt(
                    Math.max(replayed.end(), folder.present.end() - cluster.random.nextInt(2) * 9_000L));
        }
        if (cursor != null && !lacksWal) {
            reported = replayed.end();
            process.log.progress().appliedUntil(reported);
        }
    }

    /** A standby asks for some WAL that it has already. */
    private void receive(LogPoint source) {
        WalCursor current = cursor;
        if (current == null) {
            long first = cursorAt(0).first().position();
            long own = folder.present.end();
            current = cursorAt(Math.max(Math.min(first, own), own - cluster.random.nextInt(40 << 10)));
            cursor = current;
        }
        if (current.position() < current.first().position()) {
            lacksWal = current.first().position() > folder.present.end();
            cursor = lacksWal ? current : null;
            return;
        }
        try {
            for (int reads = 1 + cluster.random.nextInt(8); reads > 0; reads--) {
                long position = current.position();
                for (ByteBuffer piece : current.read(source.end())) {
                    position = store(position, piece);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private WalCursor cursorAt(long position) {
        return new WalCursor(process.log.progress(), (from, until, _) -> process.log.read(from, until), position);
    }

    private long store(long position, ByteBuffer piece) {
        var bytes = new byte[piece.remaining()];
        piece.get(bytes);
        WalRecord complete = cluster.checker.received(process.node, position, bytes);
        folder.present = complete.end() > folder.present.end() ? complete : folder.present;
        folder.last = complete.end() > folder.last.end() ? complete : folder.last;
        return position + bytes.length;
    }

    /** A promotion replays all that has arrived, and then writes the history file. */
    private void chooseTimeline() {
        check(
                folder.present.end() == folder.last.end(),
                "The standby of %s is promoted before it is consistent",
                process.node);
        int next = folder.last.branch().timeline() + 1;
        if (folder.last.number() > 0 && cluster.faults.damages(process.node)) {
            cluster.scheduler.trace(process.node, "cannot read its last record");
            folder.endWith(folder.last.previous());
        }
        folder.unfinished = folder.last.branch().fork(next, folder.last.end());
    }

    @Override
    public void crash() {
        cursor = null;
    }

    void promote() {
        isPromoting = true;
    }

    /** The last replayed record. */
    WalRecord replayed() {
        return replayed;
    }

    /** The replay position that the node knows; 0 before the first report. */
    long reported() {
        return reported;
    }

    boolean lacksWal() {
        return lacksWal;
    }

    /** Whether the replay has reached everything that had changed the data. */
    boolean isConsistent() {
        return replayed.end() >= folder.last.end();
    }
}
