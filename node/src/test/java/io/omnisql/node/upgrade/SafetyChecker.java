package io.omnisql.node.upgrade;

import io.omnisql.node.upgrade.History.Write;
import io.omnisql.node.upgrade.SimulatedFolder.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** The rules that a simulated upgrade must never break. They use what has happened, and none of the machine's conclusions. */
final class SafetyChecker {
    private final SimulatedCluster cluster;
    private final Set<UUID> committed = new HashSet<>();
    private final Set<UUID> opened = new HashSet<>();

    /** The attempts after whose commit the old log has gone on. */
    private final Set<UUID> abandoned = new HashSet<>();

    private final Set<UUID> reverted = new HashSet<>();
    private final Set<UUID> forced = new HashSet<>();

    /** The last writes of the members that were forced back without a quorum. Only their writes may be lost. */
    private final List<Write> forcedAway = new ArrayList<>();

    private boolean mayLoseAll;
    private Write acknowledged;
    private Write acknowledgedByOld;
    private long highestIndex;
    private boolean isNewLogWritten;

    boolean isFinished;
    boolean isFinishRequested;
    int writes;

    SafetyChecker(SimulatedCluster cluster, Write first) {
        this.cluster = cluster;
        this.acknowledged = first;
        this.acknowledgedByOld = first;
    }

    static void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError(violation);
        }
    }

    boolean isForced(Attempt attempt) {
        return forced.contains(attempt.id());
    }

    void meet(SimulatedNode one, SimulatedNode other) {
        require(Objects.equals(one.replica().attempt, other.replica().attempt), "two different logs meet");
    }

    void starts(SimulatedNode node) {
        boolean runsNew = !node.folder.installation.equals(SimulatedCluster.OLD);
        require(node == cluster.reader || runsNew == node.replica().isNew(), "a node runs the other version's data");
        require(!runsNew || !node.votes(Vote.BACK), "a member takes part in the new log after its vote for a rollback");
        require(runsNew || !node.folder.isReleased, "a node runs data that pg_upgrade may have changed");
    }

    /** The leader has decided its whole log, and acknowledges the writes. */
    void decided(Replica leader) {
        Write last = leader.accepted.lastWrite();
        if (leader.isNew()) {
            require(!abandoned.contains(leader.attempt), "both versions accept writes");
            require(last.includes(acknowledged), "the new version lacks an acknowledged write");
            require(
                    !opened.add(leader.attempt) || leader.firstIndex > highestIndex,
                    "a new log repeats indexes that clients may know");
            isNewLogWritten |= leader.accepted.isWritten();
        } else {
            require(last.includes(acknowledgedByOld), "the old version has lost one of its writes");
            require(
                    last.includes(acknowledged)
                            || mayLoseAll
                            || forcedAway.stream().anyMatch(write -> write.includes(acknowledged)),
                    "a rollback has lost an acknowledged write");
            if (abandoned.addAll(committed)) {
                mayLoseAll = false;
                isNewLogWritten = false;
                forcedAway.clear();
            }
            acknowledgedByOld = last;
        }
        writes += last == acknowledged ? 0 : 1;
        acknowledged = last;
        highestIndex = Math.max(highestIndex, leader.accepted.index());
    }

    void stores(SimulatedNode node, SimulatedProcess process, MemberState state) {
        UUID attempt = state.attempt().id();
        if (state.stage() == Stage.COMMITTED) {
            committed.add(attempt);
        }
        if (state.stage() == Stage.REVERTING && process.isForced) {
            forced.add(attempt);
            mayLoseAll |= process.answered.size() >= cluster.scenario.prepareQuorum();
            forcedAway.add(node.replica().lastWrite());
        }
        if (state.stage() == Stage.REVERTING
                && !process.isForced
                && node.replica().inherited != null
                && !node.isAt(Stage.REVERTING)) {
            require(
                    process.hasHeardOfOldData || node.folder.hasOldData(),
                    "a member deletes what may be the last copy");
        }
        if (state.stage() == Stage.COMMITTED
                && node.folder.fetched != null
                && !Objects.requireNonNull(state.oldLog()).hasData()) {
            links(node, process);
        }
        require(
                state.stage() != Stage.REVERTING || !node.hasNewMembers(),
                "a member goes back to a log that does not know its members");
        if (state.stage() == Stage.REVERTED) {
            reverted.add(attempt);
            process.isForced = false;
        }
        if (state.stage() == Stage.FINISHED && !isFinished) {
            require(
                    isFinishRequested || node.hasNewMembers() || (cluster.faults.hasVerifiedBackup && isNewLogWritten),
                    "the old data are given up without a request, a backup after a write, or new members");
            long mayGoBack = cluster.members.stream()
                    .filter(each -> each != node && (each.votes(Vote.NONE) || each.votes(Vote.BACK)))
                    .count();
            require(
                    isNewLogWritten || forced.contains(attempt) || mayGoBack < cluster.scenario.prepareQuorum(),
                    "the old data are given up while a quorum can still vote for a rollback");
            isFinished = true;
        }
        require(
                !isFinished || !reverted.contains(attempt) || forced.contains(attempt),
                "one member gives the old data up, and another goes back");
    }

    private static void links(SimulatedNode partner, SimulatedProcess process) {
        Replica own = partner.replica();
        require(process.hasHeardOfOldData, "the partner gives its old data up without a sign of other ones");
        require(
                own.hasData
                        && own.decided.lastWrite() == partner.folder.fetched
                        && own.decided.position() == own.accepted.position(),
                "the partner links files that differ from the source's");
    }

    void filesChanged() {
        require(
                isFinished || cluster.members.stream().anyMatch(node -> node.folder.keepsOldData(acknowledgedByOld)),
                "no member has the complete old data");
    }
}
