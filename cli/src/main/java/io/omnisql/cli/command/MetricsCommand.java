package io.omnisql.cli.command;

import io.omnisql.admin.Metrics;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "metrics",
        abbreviateSynopsis = true,
        description = "Print the metrics of a node, in the format of Prometheus.")
final class MetricsCommand implements Runnable {
    private final Invocation invocation;

    @Parameters(arity = "0..1", paramLabel = "NODE", description = "Its name or member id. Default: the leader.")
    @Nullable
    String chosen;

    MetricsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Metrics metrics = invocation.node(chosen).admin().metrics();
        invocation.print(metrics, metrics.text().stripTrailing());
    }
}
