package io.omnisql.cli.demo;

import io.omnisql.admin.Readiness;
import io.omnisql.cli.system.Deadline;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/** Waits until nodes accept clients and agree on a leader. It shows the steps of a restore, each of which renews the deadline. */
final class LeaderWait {
    private final Caller caller;
    private final DataFolder folder;
    private final List<LocalNode> nodes;
    private Deadline deadline;
    private String restoreStep = "";

    LeaderWait(Caller caller, DataFolder folder, List<LocalNode> nodes) {
        this.caller = caller;
        this.folder = folder;
        this.nodes = nodes;
        this.deadline = caller.deadline();
    }

    /** Fails if a node stops, reports a lasting problem, or is not ready in time. */
    void await() {
        while (!areReady() || !agreeOnLeader()) {
            if (!deadline.pause(Caller.POLL)) {
                nodes.forEach(this::showProblem);
                throw Caller.failure("no leader after " + caller.readySeconds() + " s; the logs are "
                        + folder.file("node-*/node.log"));
            }
        }
    }

    private boolean areReady() {
        boolean all = true;
        for (LocalNode node : nodes) {
            node.checkRuns(caller.terminal());
            Readiness readiness = node.readiness();
            if (!readiness.ready() || !Loopback.isOpen(node.ports().sql())) {
                follow(node, Objects.requireNonNullElse(readiness.problem(), ""));
                all = false;
            }
        }
        return all;
    }

    /** A read replica does not know the leader. */
    private boolean agreeOnLeader() {
        List<JsonNode> leaders = nodes.stream()
                .filter(node -> !node.isReader())
                .map(node -> node.status().path("leader"))
                .distinct()
                .toList();
        return leaders.size() <= 1 && leaders.stream().allMatch(JsonNode::isNumber);
    }

    private void follow(LocalNode node, String problem) {
        if (problem.startsWith("Upgrade refused: ") || problem.startsWith("Restore failed: ")) {
            throw Caller.failure(node.name() + ": " + problem);
        }
        if (problem.startsWith("Restore: ")
                && !problem.startsWith("Restore: waiting")
                && !problem.equals(restoreStep)) {
            caller.say(problem);
            restoreStep = problem;
            deadline = caller.deadline();
        }
    }

    private void showProblem(LocalNode node) {
        String problem = Objects.requireNonNullElse(node.readiness().problem(), "");
        if (!problem.isEmpty()) {
            caller.terminal().note(node.name() + ": " + problem);
        }
    }
}
