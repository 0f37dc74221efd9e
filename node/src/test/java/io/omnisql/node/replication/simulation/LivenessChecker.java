package io.omnisql.node.replication.simulation;

import static io.omnisql.node.replication.simulation.SafetyChecker.check;

import io.omnisql.node.replication.Activity;
import io.omnisql.node.replication.role.Step;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.session.cluster.Term;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Checks that a cluster recovers after its faults have ended, and how it behaves when it is healthy. */
final class LivenessChecker {
    private static final int RECOVERY_MILLIS_MAX = 40_000;
    private static final int REACTION_MILLIS_MAX = 5_000;
    private static final int CALM_WRITE_MILLIS = 100;

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Clients clients;

    LivenessChecker(Cluster cluster, Clients clients) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler;
        this.clients = clients;
    }

    /** Expects a recovery unless the faults have made it impossible, and then runs one of the checks of a healthy cluster. */
    void run() {
        clients.pace(CALM_WRITE_MILLIS);
        long deadline = scheduler.now() + RECOVERY_MILLIS_MAX;
        while (!scheduler.await(REACTION_MILLIS_MAX, this::staysHealthy)) {
            if (hasNoQuorumWithoutSnapshot()) {
                return;
            }
            check(scheduler.now() < deadline, "The cluster does not recover");
            bringBackRemovedData();
        }
        checkOutcomes();
        probe();
    }

    /**
     * Members that are behind the trimmed log cannot vote before they have a snapshot. If they are needed for a quorum and the members'
     * only current copy is that of a restarted primary, nobody can provide it. Only the recovery from a lost quorum helps then.
     */
    private boolean hasNoQuorumWithoutSnapshot() {
        List<NodeProcess> processes = cluster.processes();
        Configuration latest = processes.stream()
                .map(each -> each.log.status().configuration())
                .max(Comparator.comparingLong(Configuration::id))
                .orElseThrow();
        List<NodeProcess> current =
                processes.stream().filter(LivenessChecker::isCurrent).toList();
        long voters = current.stream()
                .filter(each -> latest.replicas().contains(each.node.id))
                .count();
        return voters < latest.quorum().prepare()
                && processes.stream()
                        .filter(each -> latest.replicas().contains(each.node.id) && !current.contains(each))
                        .flatMap(behind -> behind.database.snapshotSources().stream())
                        .noneMatch(current::contains);
    }

    private static boolean isCurrent(NodeProcess process) {
        return process.log.snapshotRequired() <= process.log.status().decidedIndex();
    }

    /** A term opens, every other node becomes a standby, writes succeed, and the writes of earlier terms get their outcomes. */
    private void awaitRecovery() {
        check(scheduler.await(RECOVERY_MILLIS_MAX, this::staysHealthy), "The cluster does not recover");
        checkOutcomes();
    }

    private void checkOutcomes() {
        Optional<Write> unresolved = clients.unresolved(term());
        check(unresolved.isEmpty(), "%s gets no outcome", unresolved.orElse(null));
    }

    /** A change of members may have removed the only usable copy. An administrator must then add its node again. */
    private void bringBackRemovedData() {
        for (NodeProcess leader : cluster.processes()) {
            List<NodeId> members = leader.log.status().configuration().replicas();
            boolean hasData = cluster.processes().stream()
                    .anyMatch(each -> members.contains(each.node.id) && hasUsableData(each));
            if (leader.log.status().isLeading() && !hasData && members.size() < cluster.nodes.size()) {
                cluster.faults.propose(
                        leader, cluster.nodes.stream().map(node -> node.id).toList());
            }
        }
    }

    /** A node that is behind may take its data for usable, so the whole log judges them. */
    private boolean hasUsableData(NodeProcess process) {
        Folder folder = process.node.folder;
        return process.machine.canLead()
                && isCurrent(process)
                && process.node.copy.mayLead(cluster.checker.point())
                && (folder == null || !folder.isDamaged);
    }

    private boolean staysHealthy() {
        if (!hasAllRoles()) {
            return false;
        }
        Term term = term();
        int acknowledged = clients.acknowledged();
        int reads = leader().lease.answersAtOnce();
        long end = cluster.checker.point().end();
        scheduler.pass(1_000);
        return hasAllRoles()
                && term.equals(term())
                && leader().lease.answersAtOnce() > reads
                && clients.acknowledged() > acknowledged
                && cluster.processes().stream()
                        .allMatch(each -> each.log.progress().applied().point().end() > end);
    }

    private List<NodeProcess> in(Activity activity) {
        return cluster.processes().stream()
                .filter(each -> each.machine.activity() == activity)
                .toList();
    }

    private boolean hasAllRoles() {
        List<NodeProcess> primaries = in(Activity.PRIMARY);
        PrimaryRun primary =
                primaries.size() == 1 ? primaries.getFirst().database.primary() : null;
        return primary != null && primary.term() != null && in(Activity.STANDBY).size() == cluster.nodes.size() - 1;
    }

    private NodeProcess leader() {
        return in(Activity.PRIMARY).getFirst();
    }

    private PrimaryRun primary() {
        return Objects.requireNonNull(leader().database.primary());
    }

    private Term term() {
        return Objects.requireNonNull(primary().term());
    }

    private void probe() {
        Optional<NodeId> successor = leader().log.successor(null);
        if (successor.isPresent()) {
            switch (cluster.random.nextInt(9)) {
                case 0 -> commitsWaitForLaggingStandbys();
                case 1 -> vacuumWaitsForQueriesOfStandbys();
                case 2, 3 -> termSurvivesChangeOfMembers();
                case 4 -> isolatedLeaderKeepsItsPrimary();
                case 5 -> restartKeepsLeaderAndTimeline();
                default -> handoverNeedsNoCopy(successor.get());
            }
        }
    }

    /** The lag begins with the first record that the standbys do not replay, and the primary may take its time to flush one. */
    private void commitsWaitForLaggingStandbys() {
        cluster.faults.stallReplay(true);
        long end = cluster.checker.point().end();
        check(scheduler.await(RECOVERY_MILLIS_MAX, () -> cluster.checker.point().end() > end), "No WAL is decided");
        scheduler.pass(4_000);
        int acknowledged = clients.acknowledged();
        scheduler.pass(500);
        check(clients.acknowledged() == acknowledged, "Commits go on although no standby replays");
        for (NodeProcess standby : in(Activity.STANDBY)) {
            long applied = standby.log.progress().applied().point().end();
            check(applied <= standby.database.replayed(), "%s may trim WAL that its standby still needs", standby.node);
        }
        cluster.faults.stallReplay(false);
        awaitRecovery();
    }

    private void vacuumWaitsForQueriesOfStandbys() {
        in(Activity.STANDBY).forEach(standby -> standby.database.runQuery(100 + standby.node.id.value()));
        long oldest = in(Activity.STANDBY).getFirst().database.xmin();
        scheduler.pass(500);
        check(primary().xmin() == oldest, "Vacuum removes rows that a query at a standby needs");
    }

    private void termSurvivesChangeOfMembers() {
        Term before = term();
        cluster.faults.propose(
                leader(), cluster.nodes.stream().map(node -> node.id).toList());
        awaitRecovery();
        check(
                !term().node().equals(before.node()) || term().equals(before),
                "A change of members ends the term of a leader that stays");
    }

    private void isolatedLeaderKeepsItsPrimary() {
        NodeProcess leader = leader();
        cluster.nodes.stream()
                .filter(other -> !other.id.equals(leader.node.id))
                .forEach(other -> cluster.cut(leader.node.id, other.id));
        scheduler.pass(2_000);
        check(
                leader.machine.activity() == Activity.PRIMARY,
                "A leader that has only lost its majority stops serving reads");
        leader.steps.clear();
        cluster.healLinks();
        awaitRecovery();
        check(
                !cluster.scenario.canRewind() || !leader.steps.contains(Step.SNAPSHOT_FETCHED),
                "A former primary is not rewound");
    }

    private void restartKeepsLeaderAndTimeline() {
        NodeProcess leader = leader();
        Term before = term();
        int timeline = cluster.checker.timeline();
        leader.steps.clear();
        leader.machine.restartPrimary();
        check(
                scheduler.await(REACTION_MILLIS_MAX, () -> leader.steps.contains(Step.TERM_OPENED)),
                "The primary does not restart");
        awaitRecovery();
        check(
                term().node().equals(before.node()) && cluster.checker.timeline() == timeline,
                "A restart of the primary causes a failover");
    }

    private void handoverNeedsNoCopy(NodeId successor) {
        NodeProcess leader = leader();
        leader.steps.clear();
        clients.pace(2);
        scheduler.pass(100);
        leader.machine.handOver(successor);
        check(
                scheduler.await(REACTION_MILLIS_MAX, () -> leader.steps.contains(Step.HANDOVER_STOPPED)),
                "A handover does not begin");
        clients.pace(CALM_WRITE_MILLIS);
        awaitRecovery();
        check(term().node().equals(successor), "A handover does not reach its successor");
        check(leader.steps.contains(Step.REJOINED_DIRECTLY), "A planned handover needs a rewind or a snapshot");
    }
}
