package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The subcommands of {@code omnisql demo}. Each acts on all servers, on one node or gateway, or on the router. */
@Command
public final class Demo {
    private final Caller caller;
    private final Place place;
    private final DemoOptions options;

    private Demo(Caller caller, Place place, DemoOptions options) {
        this.caller = caller;
        this.place = place;
        this.options = options;
    }

    /** Returns the exit code. The commands {@code psql} and {@code logs} replace this process. */
    public static int execute(Caller caller, Path usualFolder, List<String> arguments) {
        var options = new DemoOptions();
        String usage = DemoOptions.usage(caller.command(), usualFolder);
        try {
            // The options may stand anywhere, and a value may be the name of a subcommand, as in --data logs.
            caller.parse(options, arguments, usage);
            if (options.wantsHelp) {
                caller.say(usage);
                return ExitCode.OK.number();
            }
            Place place = Place.of(caller.installation(), usualFolder, options.data, options.portOffset);
            return new Demo(caller, place, options).run(usage);
        } catch (Failure failure) {
            return caller.report(failure);
        }
    }

    private int run(String usage) {
        var commands = new CommandLine(this);
        if (!commands.getSubcommands().containsKey(options.command())) {
            caller.terminal().note(usage);
            throw Caller.failure("unknown command " + options.command());
        }
        options.check(place.folder());
        int _ = caller.readySeconds(); // Refuses a wrong value before anything changes.
        if (!isSharded() && (options.group != null || options.namesRouter())) {
            throw Caller.failure("there is no sharded database in %s. Start one with %s --groups 2"
                    .formatted(place.folder().path(), caller.command()));
        }
        return commands.setExecutionExceptionHandler((cause, _, _) -> {
                    if (cause instanceof Failure failure) {
                        return caller.report(failure);
                    }
                    throw cause;
                })
                .execute(options.command());
    }

    @Command
    void start() {
        checkPortsAreUnchanged();
        if (options.startsAll() && isSharded()) {
            new DemoStart(caller, place, options).database();
        } else if (options.startsAll()) {
            new DemoStart(caller, place, options).cluster();
        } else if (options.namesRouter()) {
            caller.installation().build("node", "router");
            database().router().start();
        } else if (options.namesGateway()) {
            LocalGateway gateway = gateway();
            caller.installation().build("node");
            gateway.launch();
            gateway.awaitReady();
        } else {
            LocalNode node = node();
            caller.installation().build("node");
            cluster().start(node);
            cluster().report().forEach(caller::say);
        }
    }

    @Command
    void stop() {
        if (options.namesRouter()) {
            database().router().stop();
        } else if (options.namesGateway()) {
            gateway().stop();
        } else if (!options.target().isEmpty()) {
            node().stop(caller.terminal());
        } else if (isSharded()) {
            database().stop();
        } else {
            cluster().stop();
        }
    }

    @Command
    void kill() {
        if (options.namesRouter() || options.namesGateway()) {
            process().kill();
        } else {
            node().kill();
        }
    }

    @Command
    void status() {
        (isSharded() ? database().report() : cluster().report()).forEach(caller::say);
    }

    @Command
    void psql() {
        // Java's console would also ask for the output, which may go to a pipe while a person types.
        boolean isTyped = Program.of("test", "-t", "0").runInForeground() == 0;
        Program.of("psql")
                .with(isTyped ? List.of() : List.of("-v", "ON_ERROR_STOP=1"))
                .with(Loopback.postgres(ports()))
                .with(Map.of("PGPASSWORD", password()))
                .replaceThisProcess();
    }

    @Command
    void url() {
        caller.say(Loopback.postgres(ports(), password()));
    }

    @Command
    void http() {
        caller.say(Loopback.http((options.namesGateway() ? gateway().ports() : node().ports()).http()));
    }

    @Command
    void admin() {
        caller.say(Loopback.http(ports().admin()));
    }

    @Command
    void logs() {
        process().followLog().replaceThisProcess();
    }

    @Command(name = "add-node")
    void addNode() {
        checkPortsAreUnchanged();
        change(MemberChanges::add, chosen(cluster().possibleNodes(), "a number from 1 to " + LocalPorts.NODES_MAX));
    }

    @Command(name = "remove-node")
    void removeNode() {
        change(MemberChanges::remove, node());
    }

    @Command(name = "replace-node")
    void replaceNode() {
        checkPortsAreUnchanged();
        change(MemberChanges::replace, node());
    }

    private void change(BiConsumer<MemberChanges, LocalNode> change, LocalNode node) {
        change.accept(new MemberChanges(cluster()), node);
        cluster().report().forEach(caller::say);
    }

    private void checkPortsAreUnchanged() {
        if (!options.fresh) {
            (database().exists() ? database().group(1) : place.cluster(caller)).checkPortsAreUnchanged();
        }
    }

    private boolean isSharded() {
        return options.groups != null || (database().exists() && !(options.fresh && options.startsAll()));
    }

    private ShardedDatabase database() {
        return place.database(caller);
    }

    /** The only cluster, or the group of the chosen node. */
    private LocalCluster cluster() {
        if (!isSharded()) {
            return place.cluster(caller);
        }
        if (options.target().isEmpty() || options.namesRouter()) {
            throw Caller.failure("'" + options.command() + "' needs the number of a node");
        }
        int number = options.group == null ? 1 : Integer.parseInt(options.group);
        if (number > database().count()) {
            throw Caller.failure("there is no group " + number);
        }
        return database().group(number);
    }

    private LocalNode node() {
        List<LocalNode> nodes = cluster().nodes();
        String numbers = nodes.stream().map(node -> " " + node.number()).collect(Collectors.joining());
        return chosen(nodes, "the number of a node:" + numbers);
    }

    private LocalGateway gateway() {
        return cluster().gateways().stream()
                .filter(gateway -> options.target().equals(gateway.name())
                        || options.target().equals("gateway-" + gateway.number()))
                .findFirst()
                .orElseThrow(() -> Caller.failure("there is no %s. Start gateways with %s --gateways N"
                        .formatted(options.target(), caller.command())));
    }

    private LocalNode chosen(List<LocalNode> candidates, String needed) {
        return candidates.stream()
                .filter(node -> options.target().equals(Integer.toString(node.number())))
                .findFirst()
                .orElseThrow(() -> Caller.failure("'" + options.command() + "' needs " + needed));
    }

    private LocalPorts ports() {
        return options.namesRouter()
                ? database().router().ports()
                : options.namesGateway() ? gateway().ports() : node().ports();
    }

    private BackgroundProcess process() {
        return options.namesRouter()
                ? database().router().process()
                : options.namesGateway() ? gateway().process() : node().process();
    }

    private String password() {
        DataFolder folder = options.namesRouter() ? place.folder() : cluster().folder();
        return folder.read(DataFolder.PASSWORD)
                .orElseThrow(() -> Caller.failure(
                        "there is no cluster in " + folder.path() + " yet. Start one with " + caller.command()));
    }
}
