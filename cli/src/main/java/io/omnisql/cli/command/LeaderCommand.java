package io.omnisql.cli.command;

import io.omnisql.admin.LeadershipRequest;
import io.omnisql.admin.SessionList;
import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Json;
import io.omnisql.base.concurrent.Periodic;
import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.report.ClusterReport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "leader", abbreviateSynopsis = true, description = "Show the leader, or hand the leadership over.")
final class LeaderCommand implements Runnable {
    private static final Duration WATCH_PERIOD = Duration.ofSeconds(2);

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
            description =
                    "Hand the leadership to another member. It waits for migrations, dumps and other transactions that could not continue.")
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
                            description =
                                    "Wait for no checkpoint. The former leader may then need a rewind. Implies --force.")
                    boolean isImmediate,
            @Option(names = "--force", description = "End such transactions after two seconds.") boolean isForced,
            @Option(
                            names = "--wait",
                            paramLabel = "SECONDS",
                            defaultValue = "300",
                            description =
                                    "Give up if they last this long, rounded up to 15 s. Default: ${DEFAULT-VALUE}.")
                    int waitSeconds) {
        Survey survey = invocation.survey();
        Long memberId = member == null ? null : Long.valueOf(Survey.memberId(invocation.cluster(), member));
        AdminClient admin = survey.best().node().admin();
        long deadline = System.nanoTime() + Duration.ofSeconds(waitSeconds).toNanos();
        long leader;
        try (Progress progress = invocation.progress(Duration.ofSeconds(waitSeconds));
                Periodic watch = new Periodic()) {
            watch.start("handover", WATCH_PERIOD, () -> showDelays(admin, progress));
            leader = repeat(() -> admin.handOver(memberId, isImmediate, isForced), deadline);
        }
        print(survey, leader);
    }

    /** The node waits only for a few seconds at a time. */
    static long repeat(LongSupplier handOver, long deadlineNanos) {
        while (true) {
            try {
                return handOver.getAsLong();
            } catch (Failure refused) {
                if (!refused.code().equals(LeadershipRequest.OPEN_WORK) || System.nanoTime() - deadlineNanos >= 0) {
                    throw refused;
                }
            }
        }
    }

    private static void showDelays(AdminClient admin, Progress progress) {
        try {
            List<SessionList.Session> delays = admin.sessions().sessions().stream()
                    .filter(session -> Boolean.TRUE.equals(session.delaysHandover()))
                    .toList();
            delays.stream()
                    .min(Comparator.comparing(session -> Objects.requireNonNullElse(session.statementMillis(), 0L)))
                    .ifPresent(oldest -> progress.show("Waiting for " + oldest.description()
                            + (delays.size() > 1 ? " and " + (delays.size() - 1) + " more" : "")));
        } catch (Failure unavailable) {
            progress.show("Waiting for the handover");
        }
    }

    private void print(Survey survey, long leader) {
        String node = survey.withId(leader).map(each -> each.node().name()).orElse(null);
        invocation.print(
                Json.object().put("leader", leader).put("node", node),
                "The leader is " + survey.describe(leader) + ".");
    }
}
