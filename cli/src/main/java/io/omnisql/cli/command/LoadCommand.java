package io.omnisql.cli.command;

import io.omnisql.cli.demo.Caller;
import io.omnisql.cli.demo.Load;
import io.omnisql.cli.system.Installation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "load",
        abbreviateSynopsis = true,
        preprocessor = OwnOptions.class,
        description = "Generate load and plot the latencies. 'load check WORKLOAD' checks the consistency.")
final class LoadCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(paramLabel = "ARGUMENT")
    List<String> arguments = new ArrayList<>();

    LoadCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        Installation installation = invocation.installation();
        return Load.execute(
                Caller.of("load", installation, invocation.terminal()),
                invocation.options().localCluster(installation),
                arguments);
    }
}
