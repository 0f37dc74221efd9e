package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.BackgroundProcess;
import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs one command of {@code omnisql demo}, for all servers, one node or the router. */
public final class Demo {
    private static final String ROUTER = "router";
    private static final Set<String> COMMANDS = Set.of(
            "start",
            "stop",
            "kill",
            "status",
            "psql",
            "url",
            "http",
            "admin",
            "logs",
            "add-node",
            "remove-node",
            "replace-node");
    private static final Set<String> STARTING_COMMANDS = Set.of("start", "add-node", "replace-node");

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
            caller.parse(options, arguments, usage);
            if (options.wantsHelp) {
                caller.say(usage);
            } else if (COMMANDS.contains(options.command())) {
                new Demo(
                                caller,
                                Place.of(caller.installation(), usualFolder, options.data, options.portOffset),
                                options)
                        .run();
            } else {
                caller.terminal().note(usage);
                throw Caller.failure("unknown command " + options.command());
            }
            return ExitCode.OK.number();
        } catch (Failure failure) {
            return caller.report(failure);
        }
    }

    private void run() {
        options.check(place.folder());
        int _ = caller.readySeconds(); // Refuses a wrong value before anything changes.
        ShardedDatabase database = place.database(caller);
        if (STARTING_COMMANDS.contains(options.command()) && !options.fresh) {
            (database.exists() ? database.group(1) : place.cluster(caller)).checkPortsAreUnchanged();
        }
        if (options.groups != null || (database.exists() && !(options.fresh && options.startsAll()))) {
            switch (options.target()) {
                case "" -> forDatabase(database);
                case ROUTER -> forRouter(database.router());
                default -> forNode(chosenGroup(database));
            }
        } else if (options.group != null || options.target().equals(ROUTER)) {
            throw Caller.failure("there is no sharded database in %s. Start one with %s --groups 2"
                    .formatted(place.folder().path(), caller.command()));
        } else if (options.target().isEmpty()) {
            forCluster(place.cluster(caller));
        } else {
            forNode(place.cluster(caller));
        }
    }

    private void forCluster(LocalCluster cluster) {
        switch (options.command()) {
            case "start" -> new DemoStart(caller, place, options).cluster();
            case "stop" -> cluster.stop();
            case "status" -> cluster.report().forEach(caller::say);
            default -> throw needsNumber(cluster);
        }
    }

    private void forDatabase(ShardedDatabase database) {
        switch (options.command()) {
            case "start" -> new DemoStart(caller, place, options).database();
            case "stop" -> database.stop();
            case "status" -> database.report().forEach(caller::say);
            default -> throw needsNumber();
        }
    }

    private void forNode(LocalCluster cluster) {
        LocalNode node = chosenNode(cluster);
        switch (options.command()) {
            case "start" -> {
                caller.installation().build("node");
                cluster.start(node);
            }
            case "add-node" -> new MemberChanges(cluster).add(node);
            case "remove-node" -> new MemberChanges(cluster).remove(node);
            case "replace-node" -> new MemberChanges(cluster).replace(node);
            case "stop" -> node.stop(caller.terminal());
            case "kill" -> node.kill();
            case "http" -> caller.say(Loopback.http(node.ports().http()));
            default -> forServer(cluster.folder(), node.ports(), node.process());
        }
        if (options.command().equals("start") || options.command().endsWith("-node")) {
            cluster.report().forEach(caller::say);
        }
    }

    private void forRouter(LocalRouter router) {
        switch (options.command()) {
            case "start" -> {
                caller.installation().build("node", ROUTER);
                router.start();
            }
            case "stop" -> router.stop();
            case "kill" -> router.process().kill();
            default -> forServer(router.folder(), router.ports(), router.process());
        }
    }

    /** The commands that are the same for a node and the router. */
    private void forServer(DataFolder folder, LocalPorts ports, BackgroundProcess process) {
        switch (options.command()) {
            case "url" -> caller.say(Loopback.postgres(ports, password(folder)));
            case "admin" -> caller.say(Loopback.http(ports.admin()));
            case "logs" -> process.followLog().replaceThisProcess();
            case "psql" ->
                Program.of("psql")
                        .with(isInputTerminal() ? List.of() : List.of("-v", "ON_ERROR_STOP=1"))
                        .with(Loopback.postgres(ports))
                        .with(Map.of("PGPASSWORD", password(folder)))
                        .replaceThisProcess();
            default -> throw needsNumber();
        }
    }

    private LocalCluster chosenGroup(ShardedDatabase database) {
        int number = options.group == null ? 1 : Integer.parseInt(options.group);
        if (number > database.count()) {
            throw Caller.failure("there is no group " + number);
        }
        return database.group(number);
    }

    private LocalNode chosenNode(LocalCluster cluster) {
        List<LocalNode> candidates = options.command().equals("add-node") ? cluster.possibleNodes() : cluster.nodes();
        return candidates.stream()
                .filter(node -> options.target().equals(Integer.toString(node.number())))
                .findFirst()
                .orElseThrow(() -> needsNumber(cluster));
    }

    private String password(DataFolder folder) {
        return folder.read(DataFolder.PASSWORD)
                .orElseThrow(() -> Caller.failure(
                        "there is no cluster in " + folder.path() + " yet. Start one with " + caller.command()));
    }

    private Failure needsNumber() {
        return Caller.failure("'" + options.command() + "' needs the number of a node");
    }

    private Failure needsNumber(LocalCluster cluster) {
        if (options.command().equals("add-node")) {
            return Caller.failure("'add-node' needs a number from 1 to " + LocalPorts.NODES_MAX);
        }
        String numbers = cluster.nodes().stream()
                .map(node -> Integer.toString(node.number()))
                .collect(Collectors.joining(" "));
        return Caller.failure(needsNumber().getMessage() + ": " + numbers);
    }

    /** Java's console would also ask for the output, which may go to a pipe while a person types. */
    private static boolean isInputTerminal() {
        return Program.of("test", "-t", "0").runInForeground() == 0;
    }
}
