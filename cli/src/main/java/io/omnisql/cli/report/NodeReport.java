package io.omnisql.cli.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Metrics;
import io.omnisql.admin.Readiness;
import io.omnisql.admin.StandbyProgress;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.system.Failure;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node. Scripts read it as JSON, so the names must not change. Values that the node has not told are null.
 *
 * @param role leader, follower, reader, learner, joining, retired, standby or unreachable
 * @param postgres what its PostgreSQL does
 * @param problem why it is not ready, or why a standby cluster does not follow its archive
 * @param warnings conditions that need a person, also if the node is ready
 * @param standby only for a standby cluster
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
        @Nullable Long backends,
        @Nullable Long waitingForBackend,
        @Nullable String version,
        @Nullable String problem,
        List<Readiness.Warning> warnings,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StandbyProgress standby) {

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
        Readiness readiness = node.admin().readiness();
        Metrics metrics = node.admin().metrics();
        Long canLead = metrics.gauge("omnisql_can_lead");
        return new NodeReport(
                node.name(),
                membership.memberId(),
                readiness.standby() == null ? role(membership) : "standby",
                readiness.ready(),
                readiness.activity(),
                canLead == null ? null : Boolean.valueOf(canLead == 1),
                membership.acceptedIndex(),
                membership.appliedIndex(),
                membership.lagEntries(),
                metrics.gauge("omnisql_sql_connections"),
                metrics.gauge("omnisql_backends"),
                metrics.gauge("omnisql_backend_waiting"),
                membership.version(),
                readiness.ready() ? readiness.problem() : problem(readiness),
                readiness.warnings(),
                readiness.standby());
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
                null,
                null,
                failure.getMessage(),
                List.of(),
                null);
    }

    private static String role(MembershipView membership) {
        if (membership.votes()) {
            return membership.leads() ? "leader" : "follower";
        }
        return membership.reads() ? "reader" : membership.state().name().toLowerCase(Locale.ROOT);
    }

    /** The most specific cause among the facts of the readiness check. */
    private static String problem(Readiness facts) {
        if (facts.problem() != null) {
            return facts.problem();
        }
        if (!facts.started()) {
            return "it starts, or belongs to no cluster";
        }
        if (facts.draining()) {
            return "it is drained";
        }
        if ("rejoining".equals(facts.activity()) || facts.waitsForSnapshot()) {
            return "it rewinds or replaces its data";
        }
        if (!facts.member() && !facts.reader()) {
            return "it is not a member";
        }
        if (facts.waitsForPeers()) {
            return "it waits until the other members connect to it";
        }
        return facts.isPostgresReady() && !facts.caughtUp() ? "it catches up with the log" : "PostgreSQL starts";
    }
}
