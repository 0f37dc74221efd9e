package io.omnisql.cli.command;

import io.omnisql.admin.client.AdminClient;
import io.omnisql.admin.client.Json;
import io.omnisql.cli.cluster.Node;
import io.omnisql.cli.output.Progress;
import io.omnisql.cli.output.Table;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "verify",
        abbreviateSynopsis = true,
        description = "Check the nodes' copies of the database for damage. The exit code is 0 if all are intact.")
final class VerifyCommand implements Callable<Integer> {
    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private final Invocation invocation;

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            description = "Its name or member id. Default: all nodes, one after the other.")
    @Nullable
    String chosen;

    VerifyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        List<Node> nodes = chosen == null ? invocation.cluster().nodes() : List.of(invocation.node(chosen));
        ObjectNode reports = Json.object();
        var table = new Table("NODE", "RESULT", "READ", "DETAIL");
        ExitCode exitCode = ExitCode.OK;
        try (Progress progress = invocation.progress(WAIT_MAX)) {
            for (Node node : nodes) {
                JsonNode report;
                try {
                    report = verify(node, progress);
                    exitCode = state(report).equals("intact") ? exitCode : ExitCode.FAILED;
                } catch (Failure failure) {
                    if (nodes.size() == 1 || failure.exitCode() == ExitCode.TIMEOUT) {
                        throw failure;
                    }
                    report = Json.object().put("state", "failed").put("message", failure.getMessage());
                    exitCode = exitCode == ExitCode.OK ? failure.exitCode() : exitCode;
                }
                reports.set(node.name(), report);
                table.add(node.name(), state(report), size(report, "doneBytes"), detail(report));
            }
        }
        invocation.print(reports, table);
        return exitCode.number();
    }

    private static JsonNode verify(Node node, Progress progress) {
        AdminClient admin = node.admin();
        JsonNode report = admin.post("verify", Map.of());
        while (state(report).equals("running")) {
            String read = ", " + size(report, "doneBytes") + " of " + size(report, "totalBytes");
            progress.waitFor(
                    "Checking " + node.name() + (report.path("totalBytes").asLong() == 0 ? "" : read));
            report = admin.get("verify");
        }
        return report;
    }

    private static String detail(JsonNode report) {
        JsonNode findings = report.path("findings");
        return switch (state(report)) {
            case "intact" ->
                "other members compared: " + report.path("comparedMembers").size();
            case "damaged" ->
                findings.path(0).path("file").asString() + ": "
                        + findings.path(0).path("detail").asString()
                        + (findings.size() > 1 ? " (and " + (findings.size() - 1) + " more)" : "");
            default -> report.path("message").asString("the node has restarted");
        };
    }

    private static String state(JsonNode report) {
        return report.path("state").asString();
    }

    private static String size(JsonNode report, String field) {
        return Table.size(report.path(field).asLong());
    }
}
