package io.omnisql.cli.command;

import io.omnisql.cli.cluster.Survey;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.report.ClusterReport;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        abbreviateSynopsis = true,
        description = "Show the leader and the state of each node. The exit code is 0 if all is well.")
final class StatusCommand implements Callable<Integer> {
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Invocation invocation;

    @Option(
            names = "--wait",
            description = "Wait until the cluster is healthy apart from warnings, by default for 10 minutes.")
    boolean waits;

    StatusCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        ClusterReport report = waits ? awaitServing() : ClusterReport.of(invocation.survey());
        invocation.print(report, report.text(invocation.cluster().description()));
        return (waits ? ExitCode.OK : report.exitCode()).number();
    }

    private ClusterReport awaitServing() {
        try (Progress progress = invocation.progress(WAIT_MAX)) {
            while (true) {
                Survey survey = invocation.survey();
                String state;
                try {
                    ClusterReport report = ClusterReport.of(survey);
                    if (report.isServing()) {
                        return report;
                    }
                    state = report.problems().stream().findFirst().orElseGet(report::summary);
                } catch (Failure mayStillStart) {
                    state = mayStillStart.getMessage();
                }
                progress.waitFor(state);
            }
        }
    }
}
