package io.omnisql.cli.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.Metrics;
import io.omnisql.admin.StandbyProgress;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Table;
import io.omnisql.cli.system.ExitCode;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster. Scripts read it as JSON, so the names must not change.
 *
 * @param leader its member id; null if there is none
 * @param members ids of all voting members, also of those that were not asked
 * @param disconnected ids of the members to which the best informed node has no connection
 */
public record ClusterReport(
        Health health,
        @Nullable UUID clusterUid,
        @Nullable Long leader,
        List<Long> members,
        List<Long> disconnected,
        List<NodeReport> nodes,
        List<SlotReport> slots,
        Gateways gateways) {

    /** The gateways that are connected to the best informed node, and their SQL clients. */
    public record Gateways(long connected, long clients) {
        static Gateways of(Metrics metrics) {
            return new Gateways(
                    Objects.requireNonNullElse(metrics.gauge("omnisql_gateways"), 0L),
                    Objects.requireNonNullElse(metrics.gauge("omnisql_gateways_clients"), 0L));
        }

        private String line() {
            return connected == 0 ? "" : "\nGateways %d, with %d sessions".formatted(connected, clients);
        }
    }

    /** Whether the cluster needs attention. */
    public enum Health {
        /** There is a leader, all members are connected, and all nodes that were asked are ready and have no warning. */
        healthy,
        /** There is a leader, but a node is not ready, is not connected, or has a warning. */
        degraded,
        /** No leader admits clients. */
        unavailable
    }

    /** Asks the nodes that have answered the survey for their details. Fails if none has. */
    public static ClusterReport of(Survey survey) {
        MembershipView known = survey.best().membership();
        List<NodeReport> nodes = survey.followUp(NodeReport::of);
        List<Long> members = known.configuration() == null
                ? List.of()
                : known.configuration().members().stream().map(Member::memberId).toList();
        Metrics metrics = survey.best().node().admin().metrics();
        // A node without a quorum may still remember a leader.
        Long leader = Objects.equals(metrics.gauge("omnisql_happy"), 0L) ? null : known.leader();
        List<Long> disconnected = members.stream()
                .filter(id -> known.votes() && Objects.equals(metrics.gauge("omnisql_peer_connected", "peer", id), 0L))
                .toList();
        Health health = health(leader, known.reads(), nodes, disconnected);
        return new ClusterReport(
                health,
                known.clusterUid(),
                leader,
                members,
                disconnected,
                nodes,
                SlotReport.allOf(metrics),
                Gateways.of(metrics));
    }

    /** Whether the cluster is healthy apart from warnings. The remedy for a warning can be to restart the next node. */
    @JsonIgnore
    public boolean isServing() {
        return health == Health.healthy || (health == Health.degraded && allServe(nodes, disconnected));
    }

    /** One sentence for each node that has a problem and each member that is not connected. */
    public List<String> problems() {
        return Stream.concat(
                        nodes.stream()
                                .filter(node -> node.problem() != null)
                                .map(node -> node.name() + (node.ready() ? ": " : " is not ready: ") + node.problem()),
                        disconnected.stream().map(id -> "Member " + id + " is not connected"))
                .toList();
    }

    /** The exit code of {@code status}. */
    public ExitCode exitCode() {
        return switch (health) {
            case healthy -> ExitCode.OK;
            case degraded -> ExitCode.DEGRADED;
            case unavailable -> ExitCode.NO_LEADER;
        };
    }

    /** One line for people. */
    public String summary() {
        int warnings = warnings().size();
        return "%s, %d of %d nodes ready, %s%s"
                .formatted(
                        health,
                        nodes.stream().filter(NodeReport::ready).count(),
                        nodes.size(),
                        leadership(),
                        warnings == 0 ? "" : ", " + warnings + (warnings == 1 ? " warning" : " warnings"));
    }

    private List<String> warnings() {
        return nodes.stream()
                .flatMap(node -> node.warnings().stream()
                        .map(warning -> "%s warns (%s): %s".formatted(node.name(), warning.kind(), warning.message())))
                .toList();
    }

    private String leadership() {
        StandbyProgress standby = nodes.getFirst().standby();
        if (standby != null) {
            return "a standby cluster, " + standby.lagText();
        }
        return leader == null ? "no leader is known" : "member " + leader + " leads";
    }

    /** One sentence for each node whose clients have fewer backends than sessions. */
    private List<String> sharing() {
        return nodes.stream()
                .filter(node -> node.sessions() != null
                        && node.backends() != null
                        && node.backends() < node.sessions()
                        && node.backends() > 0)
                .map(node -> "%s has %d backends for %d sessions; %d wait for one"
                        .formatted(node.name(), node.backends(), node.sessions(), node.waitingForBackend()))
                .toList();
    }

    /** The table for people, with the problems and warnings below it. */
    public String text(String description) {
        var table = new Table(
                "NODE", "MEMBER", "ROLE", "READY", "POSTGRES", "CAN LEAD", "ACCEPTED", "LAG", "SESSIONS", "VERSION");
        for (NodeReport node : nodes) {
            table.add(
                    node.name(),
                    node.role().equals("reader") ? null : node.memberId(),
                    node.role(),
                    yesOrNo(node.ready()),
                    node.postgres(),
                    yesOrNo(node.canLead()),
                    node.acceptedIndex(),
                    node.lagEntries(),
                    node.sessions(),
                    node.version());
        }
        List<String> notes = Stream.of(problems(), warnings(), sharing())
                .flatMap(List::stream)
                .toList();
        return "Status of %s: %s\nCluster uid %s, members %s%s\n\n%s%s%s"
                .formatted(
                        description,
                        summary(),
                        Objects.toString(clusterUid, "-"),
                        members,
                        gateways.line(),
                        table,
                        slots.isEmpty() ? "" : "\n\n" + SlotReport.table(slots),
                        notes.isEmpty() ? "" : "\n\n" + String.join("\n", notes));
    }

    /** A read replica does not know the leader, so only its readiness counts when no member was asked. */
    static Health health(
            @Nullable Long leader, boolean hasOnlyReaders, List<NodeReport> nodes, List<Long> disconnected) {
        boolean leaderHasNoPrimary = nodes.stream()
                .anyMatch(node -> Objects.equals(node.memberId(), leader) && !"primary".equals(node.postgres()));
        if (!isReadyStandby(nodes) && !hasOnlyReaders && (leader == null || leaderHasNoPrimary)) {
            return Health.unavailable;
        }
        boolean hasWarning = nodes.stream().anyMatch(node -> !node.warnings().isEmpty());
        return allServe(nodes, disconnected) && !hasWarning ? Health.healthy : Health.degraded;
    }

    private static boolean allServe(List<NodeReport> nodes, List<Long> disconnected) {
        return isReadyStandby(nodes)
                ? nodes.stream().allMatch(node -> node.problem() == null)
                : disconnected.isEmpty() && nodes.stream().allMatch(NodeReport::ready);
    }

    private static boolean isReadyStandby(List<NodeReport> nodes) {
        return nodes.stream().allMatch(node -> node.standby() != null && node.ready());
    }

    private static @Nullable String yesOrNo(@Nullable Boolean value) {
        if (value == null) {
            return null;
        }
        return value ? "yes" : "no";
    }
}
