package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Program;
import io.omnisql.cli.system.TextFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the load client for {@code omnisql load}, and gives it the addresses of the local cluster. */
public final class Load {
    private static final int TARGETS = 3;

    /** The client's Java runtime must start, and all clients must connect, before the first request. */
    private static final Duration START_DELAY = Duration.ofSeconds(4);

    private final Caller caller;

    @Option(names = {"-h", "--help"})
    boolean wantsHelp;

    @Option(names = "--output", arity = "0..1")
    @Nullable
    String output;

    @Option(names = "--data", arity = "0..1")
    @Nullable
    String data;

    @Option(names = "--remote")
    boolean isRemote;

    @Parameters
    List<String> profiles = new ArrayList<>();

    private Load(Caller caller) {
        this.caller = caller;
    }

    /** Returns the exit code. A consistency check replaces this process. */
    public static int execute(Caller caller, Path usualFolder, List<String> arguments) {
        try {
            return new Load(caller).run(usualFolder, arguments);
        } catch (Failure failure) {
            return caller.report(failure);
        }
    }

    private int run(Path usualFolder, List<String> arguments) {
        int own = IntStream.range(0, arguments.size())
                .filter(i -> arguments.get(i).equals("check"))
                .filter(i -> i == 0 || !arguments.get(i - 1).matches("--output|--data"))
                .findFirst()
                .orElse(arguments.size());
        caller.parse(this, arguments.subList(0, own), usage());
        if (wantsHelp) {
            caller.say(usage());
            return ExitCode.OK.number();
        }
        if ("".equals(output)) {
            throw Caller.failure("--output needs a folder");
        }
        Place place = Place.of(caller.installation(), usualFolder, data, null);
        if (own < arguments.size()) {
            check(place, arguments.subList(own + 1, arguments.size())).replaceThisProcess();
        }
        return generate(place);
    }

    private Program check(Place place, List<String> arguments) {
        if (arguments.isEmpty()) {
            throw Caller.failure("check needs a workload: bank, set, register or append");
        }
        String workload = arguments.getFirst();
        Program client =
                caller.installation().launch("client").with("check", workload, "--output", results("-" + workload));
        for (LocalPorts target : targets(place)) {
            client = client.with("--url", Loopback.postgres(target)).with(Map.of("PGPASSWORD", password(place)));
        }
        return client.with(arguments.subList(1, arguments.size()));
    }

    private int generate(Place place) {
        if (isRemote && profiles.isEmpty()) {
            throw Caller.failure("--remote needs a profile that names the servers, or check with --url");
        }
        Map<String, String> variables = new HashMap<>(); // The profiles refer to them.
        for (LocalPorts target : targets(place)) {
            variables.put(
                    "OMNISQL_NODE_" + (variables.size() + 1) + "_URL", Loopback.postgres(target, password(place)));
        }
        Installation installation = caller.installation();
        installation.build("client");
        String results = results("");
        Path config = installation.home().resolve("config");
        int exitCode = installation
                .launch("client")
                .with(
                        "run",
                        "--start-at",
                        Instant.now()
                                .plus(START_DELAY)
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString())
                .with("--output", results)
                .with(
                        profiles.isEmpty()
                                ? List.of(config + "/client-1.properties", config + "/client-2.properties")
                                : profiles.stream().map(Load::forChild).toList())
                .with(variables)
                .runInForeground();
        if (exitCode == 0) {
            caller.say("Results: " + results
                    + ". It has a folder for each client; the plots next to these folders show all clients together");
        }
        return exitCode;
    }

    /** A child inherits no open files, such as the pipe of a shell's process substitution. */
    private static String forChild(String path) {
        return path.replaceFirst(
                "^/(dev|proc/self)/fd/", "/proc/" + ProcessHandle.current().pid() + "/fd/");
    }

    /** The router or the first members, repeated if they are fewer than the profiles expect. */
    private List<LocalPorts> targets(Place place) {
        if (isRemote) {
            return List.of();
        }
        List<LocalPorts> servers = place.database(caller).exists()
                ? List.of(place.ports())
                : place.cluster(caller).nodes().stream()
                        .filter(node -> !node.isReader())
                        .map(LocalNode::ports)
                        .toList();
        if (servers.isEmpty() || !place.folder().has(DataFolder.PASSWORD)) {
            throw Caller.failure("no cluster is running. Start one with " + demoCommand());
        }
        return IntStream.range(0, TARGETS)
                .mapToObj(i -> servers.get(i % servers.size()))
                .toList();
    }

    private static String password(Place place) {
        return TextFiles.read(place.folder().file(DataFolder.PASSWORD));
    }

    private String results(String suffix) {
        if (output != null) {
            return output;
        }
        String time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now(ZoneId.systemDefault()));
        Path parent = isScript() ? caller.installation().home() : Path.of("");
        return parent.resolve("results", time + suffix).toAbsolutePath().toString();
    }

    private boolean isScript() {
        return caller.command().endsWith(".sh");
    }

    private String demoCommand() {
        return isScript() ? "./run-local-cluster.sh" : "omnisql demo";
    }

    private String usage() {
        return """
                Usage: %1$s [OPTION...] [FILE...]
                       %1$s [OPTION...] check bank|set|register|append [ARGUMENT...]

                Generates load on the cluster that %2$s has started. Each FILE is the profile of one client; the default is
                config/client-1.properties and config/client-2.properties. All clients start at the same time. With groups, they use the router.

                With check, it runs a consistency workload on all three nodes and fails if it finds a violation.

                Environment variables override the settings of the profiles, for example OMNISQL_CLIENT_READ_LEVEL=local.

                Options
                  --output FOLDER   folder for the results (default: results/DATE-TIME)
                  --data FOLDER     data folder of the cluster, if you gave one to %2$s
                  --remote          use another cluster: the one in the profiles, or that of --url after the workload""".formatted(caller.command(), demoCommand());
    }
}
