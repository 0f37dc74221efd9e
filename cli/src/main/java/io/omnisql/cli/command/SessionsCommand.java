package io.omnisql.cli.command;

import io.omnisql.cli.report.SessionTable;
import io.omnisql.cli.system.ExitCode;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
        name = "sessions",
        abbreviateSynopsis = true,
        description = "Show the sessions of all nodes and gateways: client, last statement, and why one is pinned.")
final class SessionsCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = "--pinned", description = "Show only the pinned sessions.")
    boolean isPinnedOnly;

    SessionsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        JsonNode all = invocation.node(null).admin().get("sessions");
        JsonNode list = isPinnedOnly ? SessionTable.pinned(all) : all;
        invocation.print(list, SessionTable.text(list, Instant.now()));
        return (list.path("gaps").isEmpty() ? ExitCode.OK : ExitCode.DEGRADED).number();
    }
}
