package io.omnisql.cli.command;

import io.omnisql.admin.client.Json;
import io.omnisql.cli.report.InsightsText;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "insights",
        abbreviateSynopsis = true,
        description =
                "Show the costliest statements of all nodes, unused indexes, tables that need a vacuum, and what pins sessions.")
final class InsightsCommand implements Runnable {
    private final Invocation invocation;

    @Option(names = "--database", paramLabel = "NAME", description = "Only this database. Default: all.")
    private @Nullable String database;

    @Option(
            names = "--order",
            paramLabel = "ORDER",
            description = "Order the statements by total or mean time, or by calls. Default: total.")
    private InsightsText.Order order = InsightsText.Order.total;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = Positive.class,
            description = "The number of statements, up to 50. Default: 10.")
    private int limit = 10;

    InsightsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (limit > InsightsText.RANKS) {
            throw new Failure(ExitCode.USAGE, "--limit must be at most " + InsightsText.RANKS);
        }
        JsonNode report = ask("insights", Json.object().put("database", database));
        invocation.print(report, InsightsText.of(report, order, limit));
    }

    @Command(
            name = "plan",
            abbreviateSynopsis = true,
            description = "Show the text and the plan of a statement, without executing it.")
    void plan(@Parameters(paramLabel = "ID", description = "The statement's id in the list.") String id) {
        JsonNode answer = ask("insights/plan", Json.object().put("id", id));
        String text = answer.path("text").asString();
        if (!answer.path("plan").isString()) {
            throw new Failure(ExitCode.FAILED, answer.path("problem").asString() + "\n" + text);
        }
        invocation.print(
                answer,
                "%s\n\nGeneric plan in the database %s, as the role %s:\n%s"
                        .formatted(
                                text,
                                answer.path("database").asString(),
                                answer.path("plannedAs").asString(),
                                answer.path("plan").asString()));
    }

    private JsonNode ask(String call, ObjectNode body) {
        return invocation.survey().best().node().admin().post(call, body);
    }
}
