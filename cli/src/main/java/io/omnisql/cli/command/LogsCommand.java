package io.omnisql.cli.command;

import io.omnisql.cli.cluster.Node;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "logs", abbreviateSynopsis = true, description = "Print the log of a node or of its PostgreSQL.")
final class LogsCommand implements Runnable {
    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Its name or member id. Default: the leader.")
    @Nullable
    String chosen;

    @Option(names = "--postgres", description = "The log of PostgreSQL.")
    boolean ofPostgres;

    @Option(
            names = "--tail",
            paramLabel = "LINES",
            converter = Positive.class,
            description = "Number of last lines (default: 100).")
    int lines = 100;

    @Option(
            names = {"-f", "--follow"},
            description = "Also print all later lines.")
    boolean follows;

    LogsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        invocation.handOver(
                invocation.node(chosen).logs(ofPostgres ? Node.Log.POSTGRES : Node.Log.NODE, lines, follows));
    }
}
