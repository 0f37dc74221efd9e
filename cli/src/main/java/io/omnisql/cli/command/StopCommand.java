package io.omnisql.cli.command;

import io.omnisql.cli.machine.MachineFolder;
import io.omnisql.cli.machine.NodeProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "stop",
        abbreviateSynopsis = true,
        description = "Stop the node of 'init' or 'join'. It stays a member.")
final class StopCommand implements Runnable {
    private final Invocation invocation;

    StopCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        MachineFolder folder = NodeOptions.machineFolder(invocation)
                .orElseThrow(
                        () -> new Failure(
                                ExitCode.UNREACHABLE,
                                "No node of 'init' or 'join' was found. Name its folder with --data, or use sudo for the service. For the local cluster use: omnisql demo stop"));
        NodeProcess.of(folder, invocation.installation()).stop();
        // Without the option, start would create another cluster.
        String options = invocation.options().data == null ? "" : " with the same --data";
        invocation.print(Map.of("stopped", true), "The node is stopped. 'omnisql start'" + options + " runs it again.");
    }
}
