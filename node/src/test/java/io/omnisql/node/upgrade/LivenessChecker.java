package io.omnisql.node.upgrade;

import static io.omnisql.node.upgrade.SafetyChecker.require;

import io.omnisql.node.upgrade.Scenario.Fault;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Ends the faults. The attempt must then end by itself, another one must succeed after a rollback, and a request must finish it. */
record LivenessChecker(SimulatedCluster cluster) {
    private static final int WAIT_MILLIS_MAX = 300_000;

    void run() {
        if (cluster.scenario.has(Fault.LOST_SOURCE)) {

            await(
                    "the others do not go on without the source",
                    () -> isAtRest(cluster.members.stream()
                            .filter(node -> node.process != null)
                            .toList()));
        }
        if (cluster.scenario.faults().isEmpty()) {
            await("an upgrade without faults does not succeed", () -> isUpgraded(cluster.members));
            MemberState state = cluster.anyMember().folder.state;
            require(state != null && state.attempt().number() == 1, "an upgrade without faults is rolled back");
        }
        cluster.faults.stop();
        await("the attempt does not end", () -> needsRecovery() || isAtRest(remaining()));
        cluster.scheduler.pass(3_000); // A request or a question may still be pending.
        await("the attempt does not end", () -> needsRecovery() || isAtRest(remaining()));
        if (!needsRecovery() && remaining().size() == cluster.members.size()) {
            complete();
        }
    }

    private void complete() {
        for (int i = 0; i < 5 && !isUpgraded(cluster.members); i++) {
            await("no member is the primary", () -> cluster.primary().isPresent());
            cluster.faults.begin();
            cluster.scheduler.pass(3_000);
            await("the next attempt does not end", () -> isAtRest(cluster.members));
        }
        require(isUpgraded(cluster.members), "no attempt succeeds after a rollback");
        await(
                "the read replica keeps the old version",
                () -> cluster.reader.isRunning && !cluster.reader.folder.installation.equals(SimulatedCluster.OLD));

        cluster.faults.finish(cluster.anyMember());
        await(
                "the old data are not deleted",
                () -> cluster.members.stream()
                        .allMatch(node -> node.isAt(Stage.FINISHED) && node.folder.previous == null));
        int before = cluster.checker.writes;
        cluster.mustWrite = true;
        await("the new version accepts no write", () -> cluster.checker.writes > before);
    }

    /** A member that was forced back alone must be replaced if the others go on. */
    private List<SimulatedNode> remaining() {
        boolean goesOn =
                cluster.members.stream().anyMatch(node -> node.replica().isNew());
        return cluster.members.stream()
                .filter(node -> !goesOn || !node.votes(Vote.ALONE))
                .toList();
    }

    /** Whether a forced rollback has left what only an administrator can repair. */
    private boolean needsRecovery() {
        if (cluster.members.stream()
                .noneMatch(
                        node -> node.folder.state != null && cluster.checker.isForced(node.folder.state.attempt()))) {
            return false;
        }
        List<SimulatedNode> others = remaining();
        boolean lacksNewData = others.size() < cluster.members.size()
                && others.stream().noneMatch(node -> node.replica().isNew() && node.replica().hasData)
                && others.stream()
                        .anyMatch(node -> node.replica().isNew()
                                && node.replica().accepted.isWritten());
        return cluster.checker.isFinished
                || others.stream().anyMatch(SimulatedNode::hasNewMembers)
                || others.size() < cluster.scenario.prepareQuorum()
                || lacksNewData;
    }

    /** Whether these nodes serve one version, and none has a step to take. */
    private boolean isAtRest(List<SimulatedNode> nodes) {
        for (SimulatedNode node : nodes) {
            if (node.process == null
                    || !(node.isPrimary || node.follows)
                    || node.process.machine.status().phase().isRunning()) {
                return false;
            }
        }
        return nodes.stream().filter(node -> node.isPrimary).count() == 1
                && nodes.stream().map(node -> node.replica().isNew()).distinct().count() == 1;
    }

    private boolean isUpgraded(List<SimulatedNode> nodes) {
        return nodes.stream().allMatch(node -> node.isAt(Stage.UPGRADED) || node.isAt(Stage.FINISHED));
    }

    private void await(String violation, BooleanSupplier condition) {
        for (int waited = 0; !condition.getAsBoolean(); waited += 500) {
            require(waited < WAIT_MILLIS_MAX, violation);
            cluster.scheduler.pass(500);
        }
    }
}
