package io.omnisql.cli.command;

import io.omnisql.cli.machine.Endpoints;
import io.omnisql.cli.machine.MachineFolder;
import io.omnisql.cli.machine.MachineSettings;
import io.omnisql.cli.machine.Setup;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code init} and {@code join} share. */
final class MachineOptions {
    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "DNS name or IPv4 address at which other machines reach this one. Default: it is detected.")
    @Nullable
    String address;

    @Option(
            names = "--listen",
            paramLabel = "HOST",
            description = "Address to listen on, such as 0.0.0.0. Default: that of --address.")
    @Nullable
    String listen;

    @Option(
            names = "--alias",
            paramLabel = "HOST",
            description = "A further host for the certificate, such as a load balancer. May be repeated.")
    List<String> aliases = new ArrayList<>();

    @Option(
            names = "--port-offset",
            paramLabel = "K",
            converter = Positive.class,
            description = "Add K to the ports 5432 (SQL), 7000 (peers), 8080 (HTTPS) and 9000 (management).")
    int portOffset;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A further setting of the node. May be repeated.")
    Map<String, String> chosen = new HashMap<>();

    @Option(names = "--service", description = "Install PostgreSQL 17 and a systemd service. Needs root and Debian 13.")
    boolean isService;

    Setup setup(Invocation invocation, boolean isFirst, Supplier<String> detectedAddress) {
        GlobalOptions options = invocation.options();
        Installation installation = invocation.installation();
        options.checkThisMachine(installation);
        if (options.config != null) {
            throw new Failure(ExitCode.USAGE, "This command writes the settings itself. Use --set instead of --config");
        }
        if (isService && options.data != null) {
            throw new Failure(
                    ExitCode.USAGE,
                    "--data is not possible: the service keeps its data in " + MachineFolder.OF_SERVICE.path());
        }
        MachineFolder folder = isService
                ? MachineFolder.OF_SERVICE
                : new MachineFolder(options.namedFolder(installation).orElse(installation.member()));
        String host = Objects.requireNonNullElseGet(address, detectedAddress);
        var endpoints = new Endpoints(host, Objects.requireNonNullElse(listen, host), aliases, portOffset);
        return new Setup(new MachineSettings(folder, endpoints, isFirst, chosen), installation, invocation.terminal());
    }
}
