package io.omnisql.cli.command;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.JoinRequest;
import io.omnisql.admin.Member;
import io.omnisql.admin.MembershipView;
import io.omnisql.admin.ReconfigureRequest;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.cli.cluster.Reconfiguration;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.report.MemberList;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "members", abbreviateSynopsis = true, description = "List the voting members, or change them.")
final class MembersCommand implements Runnable {
    private static final Duration CATCH_UP_MAX = Duration.ofDays(1);
    private static final Duration CHANGE_MAX = Duration.ofMinutes(2);

    private final Invocation invocation;

    MembersCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Survey survey = invocation.survey();
        MembershipView known = survey.best().membership();
        MemberList members = MemberList.of(survey, known, survey.configuration());
        invocation.print(members, members.text());
    }

    @Command(
            name = "join",
            abbreviateSynopsis = true,
            description = "On a new node: copy the database of a cluster and follow its log.")
    void join(
            @Option(
                            names = "--cluster-uid",
                            required = true,
                            paramLabel = "UID",
                            description = "As 'members' shows it at a member.")
                    UUID clusterUid,
            @Option(
                            names = "--member-id",
                            required = true,
                            paramLabel = "ID",
                            description = "The next member id, as 'members' shows it.")
                    long memberId,
            @Parameters(arity = "1..*", paramLabel = "HOST:PORT", description = "Peer addresses of members.")
                    List<String> members) {
        invocation.cluster().checkMembersAreUnmanaged();
        if (invocation.cluster().nodes().size() > 1) {
            throw new Failure(
                    ExitCode.USAGE,
                    "Name the new node with --config or --url. For the local cluster use: omnisql demo add-node N");
        }
        AdminClient admin = invocation.node(null).admin();
        admin.join(new JoinRequest(clusterUid, memberId, members));
        MembershipView own = admin.membership();
        try (Progress progress = invocation.progress(CATCH_UP_MAX)) {
            while (!own.caughtUp()) {
                progress.waitFor("The node copies the database and the log; it has applied %d entries"
                        .formatted(own.appliedIndex()));
                own = admin.membership();
            }
        }
        invocation.print(
                own,
                "The node has caught up. To let it vote, run this at a member:%n  omnisql members add %d --incarnation %s --address %s"
                        .formatted(memberId, own.incarnation(), own.address()));
    }

    @Command(name = "add", abbreviateSynopsis = true, description = "Make a node that has joined a voting member.")
    void add(
            @Parameters(paramLabel = "ID", description = "Its member id.") long memberId,
            @Option(
                            names = "--incarnation",
                            required = true,
                            paramLabel = "UUID",
                            description = "As 'members join' has printed it.")
                    UUID incarnation,
            @Option(names = "--address", required = true, paramLabel = "HOST:PORT", description = "Its peer address.")
                    String address,
            @Option(names = "--replace", paramLabel = "MEMBER", description = "Remove this member in the same step.")
                    @Nullable
                    String replaced) {
        invocation.cluster().checkMembersAreUnmanaged();
        Survey survey = invocation.survey();
        List<Member> members = replaced == null
                ? survey.configuration().members()
                : without(survey, Survey.memberId(invocation.cluster(), replaced));
        Member added = member(memberId, incarnation, address);
        reconfigure(survey, Stream.concat(members.stream(), Stream.of(added)).toList());
    }

    @Command(
            name = "remove",
            abbreviateSynopsis = true,
            description = "Remove a member. Its node keeps running, but never votes again.")
    void remove(
            @Parameters(paramLabel = "MEMBER", description = "Its member id, or the name of its node.") String member,
            @Option(
                            names = {"-y", "--yes"},
                            description = "Do not ask.")
                    boolean isConfirmed) {
        invocation.cluster().checkMembersAreUnmanaged();
        Survey survey = invocation.survey();
        long memberId = Survey.memberId(invocation.cluster(), member);
        List<Member> rest = without(survey, memberId);
        if (!isConfirmed) {
            invocation.terminal().confirm("This removes " + survey.describe(memberId) + " for good.");
        }
        reconfigure(survey, rest);
    }

    private static Member member(long memberId, UUID incarnation, String address) {
        try {
            return new Member(memberId, incarnation, address, 0);
        } catch (IllegalArgumentException wrong) {
            throw new Failure(ExitCode.FAILED, "bad_request", "Cannot add the member: " + wrong.getMessage());
        }
    }

    private static List<Member> without(Survey survey, long memberId) {
        ClusterMembership current = survey.configuration();
        if (current.member(memberId).isEmpty()) {
            throw new Failure(ExitCode.USAGE, "No member has the id " + memberId);
        }
        return current.members().stream()
                .filter(member -> member.memberId() != memberId)
                .toList();
    }

    private void reconfigure(Survey survey, List<Member> members) {
        var request = ReconfigureRequest.withMajorities(survey.configuration().id(), members);
        ClusterMembership configuration = postWhenCaughtUp(survey.best().node().admin(), request);
        Survey after = invocation.survey();
        MemberList list = MemberList.of(after, after.best().membership(), configuration);
        invocation.print(list, list.text());
    }

    private ClusterMembership postWhenCaughtUp(AdminClient admin, ReconfigureRequest request) {
        try (Progress progress = invocation.progress(CHANGE_MAX)) {
            return Reconfiguration.whenCaughtUp(admin, request, progress::waitFor);
        }
    }
}
