package io.omnisql.cli.report;

import com.fasterxml.jackson.databind.JsonNode;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Metrics;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.system.Failure;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node. Scripts read it as JSON, so the names must not change. Values that the node has not told are null.
 *
 * @param role leader, follower, reader, learner, joining, retired or unreachable
 * @param postgres what its PostgreSQL does
 * @param problem why it is not ready
 */
public record NodeReport(
        String name,
        @Nullable Long memberId,
        String role,
        boolean ready,
        @Nullable String postgres,
        @Nullable Boolean canLead,
        @Nullable Long acceptedIndex,
        @Nullable Long appliedIndex,
        @Nullable Long lagEntries,
        @Nullable Long sessions,
        @Nullable String version,
        @Nullable String problem) {

    static NodeReport of(Survey.Answer answer) {
        try {
            return switch (answer) {
                case Survey.Reached(Node node, MembershipView membership) -> of(node, membership);
                case Survey.Missed(Node node, Failure failure) -> unreachable(node, failure);
            };
        } catch (Failure stoppedMeanwhile) {
            return unreachable(answer.node(), stoppedMeanwhile);
        }
    }

    private static NodeReport of(Node node, MembershipView membership) {
        JsonNode readiness = node.admin().readiness();
        boolean isReady = readiness.path("status").asText().equals("UP");
        JsonNode facts = readiness.findPath("data");
        Metrics metrics = node.admin().metrics();
        Long canLead = metrics.gauge("omnisql_can_lead");
        return new NodeReport(
                node.name(),
                membership.memberId(),
                role(membership),
                isReady,
                facts.path("activity").textValue(),
                canLead == null ? null : Boolean.valueOf(canLead == 1),
                membership.acceptedIndex(),
                membership.appliedIndex(),
                membership.lagEntries(),
                metrics.gauge("omnisql_sql_connections"),
                membership.version(),
                isReady ? null : problem(facts));
    }

    private static NodeReport unreachable(Node node, Failure failure) {
        return new NodeReport(
                node.name(),
                null,
                "unreachable",
                false,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                failure.getMessage());
    }

    private static String role(MembershipView membership) {
        if (membership.votes()) {
            return membership.leads() ? "leader" : "follower";
        }
        return membership.reads() ? "reader" : membership.state().name().toLowerCase(Locale.ROOT);
    }

    /** The most specific cause among the facts of the readiness check. */
    private static String problem(JsonNode facts) {
        String activity = facts.path("activity").asText();
        if (facts.has("problem")) {
            return facts.path("problem").asText();
        }
        if (!facts.path("started").asBoolean(true)) {
            return "it starts, or belongs to no cluster";
        }
        if (facts.path("draining").asBoolean()) {
            return "it is drained";
        }
        if (activity.equals("rejoining") || facts.path("waitsForSnapshot").asBoolean()) {
            return "it rewinds or replaces its data";
        }
        if (!facts.path("member").asBoolean() && !facts.path("reader").asBoolean()) {
            return "it is not a member";
        }
        if (facts.path("waitsForPeers").asBoolean()) {
            return "it waits until the other members connect to it";
        }
        return facts.path("postgres").asBoolean() && !facts.path("caughtUp").asBoolean()
                ? "it catches up with the log"
                : "PostgreSQL starts";
    }
}
