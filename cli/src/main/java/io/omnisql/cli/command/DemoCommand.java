package io.omnisql.cli.command;

import io.omnisql.cli.system.Installation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

@Command(
        name = "demo",
        abbreviateSynopsis = true,
        preprocessor = DemoCommand.NoOptions.class,
        description =
                "Start three nodes on this machine and print the address of the web console. 'demo stop' stops them.")
final class DemoCommand implements Runnable {
    private final Invocation invocation;

    @Parameters(paramLabel = "ARGUMENT")
    List<String> arguments = new ArrayList<>();

    /** Leaves all arguments to the script, also {@code --help}. */
    static final class NoOptions implements CommandLine.IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> rest, CommandSpec command, CommandLine.Model.ArgSpec option, Map<String, Object> info) {
            rest.push("--");
            return false;
        }
    }

    DemoCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        Installation installation = invocation.installation();
        invocation.options().checkThisMachine(installation);
        Path data = Optional.ofNullable(invocation.options().data)
                .or(() -> installation.variable("OMNISQL_DATA").map(Path::of))
                .orElse(installation.localCluster());
        invocation.handOver(installation
                .script("run-local-cluster.sh")
                .with(arguments)
                .with(Map.of("OMNISQL_DATA", data.toString(), "OMNISQL_SCRIPT_NAME", "omnisql demo")));
    }
}
