package io.omnisql.cli.command;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.nio.file.Path;
import picocli.CommandLine.Command;

@Command(
        name = "router",
        abbreviateSynopsis = true,
        description = "Run a router of a sharded database with the settings of --config, until it is stopped.")
final class RouterCommand implements Runnable {
    private final Invocation invocation;

    RouterCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        invocation.options().checkThisMachine(invocation.installation());
        Path file = invocation.options().config;
        if (file == null) {
            throw new Failure(ExitCode.USAGE, "Name the file with the router's settings: --config FILE");
        }
        invocation.handOver(invocation.installation().launch("router").with(file.toString()));
    }
}
