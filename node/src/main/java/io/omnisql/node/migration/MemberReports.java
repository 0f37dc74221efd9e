package io.omnisql.node.migration;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.node.cluster.membership.DiscoveryMessage;
import io.omnisql.node.cluster.membership.Json;
import io.omnisql.node.cluster.membership.NodeIdentity.Belonging;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The reports of the members at one time. */
final class MemberReports {
    private final Belonging identity;
    private final DiscoveryMessage.Asking asking;
    private final Map<Long, Report> reports = new TreeMap<>();
    /** Why a member has given no report. */
    private final Map<Long, String> absences = new TreeMap<>();

    private final StringBuilder failures = new StringBuilder();
    private @Nullable ClusterMembership firstConfiguration;

    private MemberReports(Belonging identity, DiscoveryMessage.Asking asking) {
        this.identity = identity;
        this.asking = asking;
    }

    /** Asks the members of the latest configuration that this node or one of them knows. Blocks for a limited time per member. */
    static MemberReports take(Belonging identity, Report own, DiscoveryMessage.Asking asking) {
        var survey = new MemberReports(identity, asking);
        survey.reports.put(identity.self().value(), own);
        for (long asked = 0; survey.latest().id() > asked; ) {
            asked = survey.latest().id();
            survey.absences.clear();
            survey.latest().members().stream()
                    .filter(member -> !survey.reports.containsKey(member.memberId()))
                    .forEach(survey::ask);
        }
        return survey;
    }

    private ClusterMembership latest() {
        return states().stream()
                .map(OldState::configuration)
                .max(Comparator.comparingLong(ClusterMembership::id))
                .orElseThrow();
    }

    private void ask(Member member) {
        try {
            Report report = Json.read(asking.ask(member.address(), Report.request()), Report.class);
            OldState state = report.state();
            boolean isOfCluster = report.clusterUid().equals(identity.clusterUid());
            if (isOfCluster && report.firstConfiguration() != null) {
                firstConfiguration = report.firstConfiguration();
            } else if (isOfCluster && state != null && state.memberId() == member.memberId()) {
                reports.put(member.memberId(), report);
            } else {
                absences.put(member.memberId(), "has another data folder");
            }
        } catch (IOException e) {
            absences.put(member.memberId(), whyAbsent(member));
        }
    }

    private String whyAbsent(Member member) {
        try {
            var request = new DiscoveryMessage(identity.clusterUid(), 0, identity.incarnation(), null);
            return request.ask(member.address(), asking).incarnation().equals(member.incarnation())
                    ? "still runs the old release"
                    : "has another data folder";
        } catch (IOException e) {
            failures.append(" [")
                    .append(member.address())
                    .append(": ")
                    .append(e.getMessage())
                    .append(']');
            return "does not answer";
        }
    }

    /** The configuration in which the new log begins, once a member has migrated. */
    Optional<ClusterMembership> firstConfiguration() {
        return Optional.ofNullable(firstConfiguration);
    }

    List<OldState> states() {
        return reports.values().stream()
                .map(report -> Objects.requireNonNull(report.state()))
                .toList();
    }

    List<OldState> sealedStates() {
        return reports.values().stream()
                .filter(Report::isSealed)
                .map(report -> Objects.requireNonNull(report.state()))
                .toList();
    }

    boolean hasAllMembers() {
        return absences.isEmpty();
    }

    /** Names the members that have given no report, and why. */
    String absences() {
        return absences.entrySet().stream()
                .map(absence -> "member " + absence.getKey() + " " + absence.getValue())
                .collect(Collectors.joining("; "));
    }

    /** The addresses that have not answered, with the causes. */
    String failures() {
        return failures.toString();
    }

    /** Says why none of the members that have reported can become the primary. */
    String whyNoSource() {
        List<OldState> states = states();
        return states.stream()
                .filter(state -> state.obstacle() != null && state.isComplete(states))
                .map(state -> "at member " + state.memberId() + " " + state.obstacle())
                .findFirst()
                .orElseGet(() -> states.stream()
                        .map(MemberReports::describe)
                        .collect(Collectors.joining(
                                "; ", "no member is known to have applied every decided entry (", ")")));
    }

    private static String describe(OldState state) {
        String progress = state.neededIndex() == Long.MAX_VALUE
                ? " is in the middle of a change of members"
                : " has applied " + Math.min(state.appliedIndex(), state.neededIndex()) + " of " + state.neededIndex();
        return "member " + state.memberId() + (state.obstacle() == null ? progress : ": " + state.obstacle());
    }
}
