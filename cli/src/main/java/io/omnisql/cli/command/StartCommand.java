package io.omnisql.cli.command;

import io.omnisql.cli.machine.MachineFolder;
import io.omnisql.cli.machine.NodeProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "start",
        abbreviateSynopsis = true,
        description = {
            "Run one node until it is stopped.",
            "It has the settings of --config, of the environment, or of 'init' or 'join'. Without any it is a cluster of one, for this machine only."
        })
final class StartCommand implements Runnable {
    private final Invocation invocation;

    @Mixin
    NodeOptions node = new NodeOptions();

    @Parameters(
            paramLabel = "ARGUMENT",
            description = "For the node: print-config, or recover-from-quorum-loss CLUSTER-UID.")
    List<String> arguments = new ArrayList<>();

    StartCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        if (!arguments.isEmpty()
                && !List.of("print-config", "recover-from-quorum-loss").contains(arguments.getFirst())) {
            throw new Failure(ExitCode.USAGE, "The node has no command '" + arguments.getFirst() + "'");
        }
        NodeOptions.machineFolder(invocation)
                .ifPresentOrElse(this::startMember, () -> start(node.settingsFile(invocation)));
    }

    private void startMember(MachineFolder folder) {
        if (arguments.isEmpty()) {
            invocation.handOver(
                    NodeProcess.of(folder, invocation.installation()).starter());
        } else {
            folder.checkOwner();
            start(Optional.of(folder.settingsFile()));
        }
    }

    private void start(Optional<Path> file) {
        if (arguments.isEmpty()) {
            invocation.terminal().note("Starting the node. Ctrl-C stops it.");
            invocation
                    .terminal()
                    .note("Web console: "
                            + NodeOptions.settings(invocation, file).console());
        }
        invocation.handOver(NodeOptions.program(invocation, file).with(arguments));
    }
}
