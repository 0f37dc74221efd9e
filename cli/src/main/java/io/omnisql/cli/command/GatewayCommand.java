package io.omnisql.cli.command;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "gateway",
        abbreviateSynopsis = true,
        description = {
            "Run a gateway with the settings of --config, until it is stopped.",
            "Its clients keep their connections when a member stops or fails."
        })
final class GatewayCommand implements Runnable {
    private final Invocation invocation;

    @Option(
            names = "--members",
            paramLabel = "HOST:PORT,...",
            description = "The ports for peers of some members. The gateway learns the others from them.")
    String members = "";

    GatewayCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void run() {
        invocation.options().checkThisMachine(invocation.installation());
        Path file = invocation.options().config;
        if (file == null) {
            throw new Failure(ExitCode.USAGE, "Name the file with the gateway's settings: --config FILE");
        }
        invocation.handOver(NodeOptions.program(invocation, Optional.of(file))
                .with("gateway")
                .with(members.isEmpty() ? Map.of() : Map.of("OMNISQL_GATEWAY_MEMBERS", members)));
    }
}
