package io.omnisql.cli.command;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.report.ClusterReport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "leader", abbreviateSynopsis = true, description = "Show the leader, or hand the leadership over.")
final class LeaderCommand implements Runnable {
    private final Invocation invocation;

    LeaderCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Survey survey = invocation.survey();
        Long leader = ClusterReport.of(survey).leader();
        if (leader == null) {
            throw new Failure(ExitCode.NO_LEADER, "No leader is known");
        }
        print(survey, leader);
    }

    @Command(
            name = "transfer",
            abbreviateSynopsis = true,
            description = "Hand the leadership to another member. Open transactions get two seconds to end.")
    void transfer(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "MEMBER",
                            description =
                                    "Its member id, or the name of its node. Default: the most advanced follower.")
                    @Nullable
                    String member,
            @Option(
                            names = "--immediate",
                            description = "Wait for no checkpoint. The former leader may then need a rewind.")
                    boolean isImmediate) {
        Survey survey = invocation.survey();
        Long memberId = member == null ? null : Long.valueOf(Survey.memberId(invocation.cluster(), member));
        print(survey, survey.best().node().admin().handOver(memberId, isImmediate));
    }

    private void print(Survey survey, long leader) {
        String node = survey.withId(leader).map(each -> each.node().name()).orElse(null);
        invocation.print(
                Json.object().put("leader", leader).put("node", node),
                "The leader is " + survey.describe(leader) + ".");
    }
}
