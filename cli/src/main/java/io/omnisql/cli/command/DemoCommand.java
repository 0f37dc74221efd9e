package io.omnisql.cli.command;

import io.omnisql.cli.demo.Caller;
import io.omnisql.cli.demo.Demo;
import io.omnisql.cli.system.Installation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "demo",
        abbreviateSynopsis = true,
        preprocessor = OwnOptions.class,
        description =
                "Start three nodes on this machine and print the address of the web console. 'demo stop' stops them.")
final class DemoCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(paramLabel = "ARGUMENT")
    List<String> arguments = new ArrayList<>();

    DemoCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() {
        Installation installation = invocation.installation();
        return Demo.execute(
                Caller.of("demo", installation, invocation.terminal()),
                invocation.options().localCluster(installation),
                arguments);
    }
}
