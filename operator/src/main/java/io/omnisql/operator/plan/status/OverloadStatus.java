package io.omnisql.operator.plan.status;

import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.plan.model.Conditions;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.StatusContext;
import java.util.List;
import java.util.Map;

/** The conditions CpuSufficient and LeaderStable. They change no other condition and hold up no step, because a rollout is the remedy. */
public final class OverloadStatus {
    /** In ten minutes. A rolling update needs one or two. */
    private static final int FREQUENT_ELECTIONS = 5;

    private static final String MORE_CPU =
            "Raise spec.resources.node.cpu and postgres.cpu, or move other work off the machine. See docs/troubleshooting.md#a-busy-machine";

    private OverloadStatus() {}

    /** The status with those of the conditions that are False. {@code nodes} is by the name of the pod. */
    public static OmniSqlClusterStatus in(
            OmniSqlClusterStatus before, Map<String, NodeReadiness> nodes, StatusContext context) {
        List<String> overloaded = nodes.entrySet().stream()
                .filter(node ->
                        node.getValue().isOverloaded() || wasOverloaded(node.getKey(), node.getValue(), context))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        String lack = "processor time is short for the node in %s".formatted(String.join(", ", overloaded));
        var status = overloaded.isEmpty()
                ? before
                : before.withCondition(Conditions.dated(
                        context,
                        Condition.CPU_SUFFICIENT,
                        Condition.FALSE,
                        "NodeOverloaded",
                        lack + ", so requests and failovers are slow. " + MORE_CPU));
        if (nodes.values().stream().allMatch(node -> node.recentElections() < FREQUENT_ELECTIONS)) {
            return status;
        }
        String advice = overloaded.isEmpty()
                ? ". Look for restarts of pods and for breaks of the network, or raise spec.consensus.electionTimeoutMs."
                        + " See docs/troubleshooting.md#frequent-changes-of-the-leader"
                : ", and " + lack + ". " + MORE_CPU;
        return status.withCondition(Conditions.dated(
                context,
                Condition.LEADER_STABLE,
                Condition.FALSE,
                overloaded.isEmpty() ? "FrequentElections" : "NodeOverloaded",
                "there were at least %d elections or handovers in ten minutes%s"
                        .formatted(FREQUENT_ELECTIONS, advice)));
    }

    /** A starved node may answer too late. Its pod then stays in the condition. */
    private static boolean wasOverloaded(String pod, NodeReadiness now, StatusContext context) {
        return now.equals(NodeReadiness.UNKNOWN)
                && context.previous()
                        .condition(Condition.CPU_SUFFICIENT)
                        .filter(earlier -> earlier.message().contains(" " + pod + ","))
                        .isPresent();
    }
}
