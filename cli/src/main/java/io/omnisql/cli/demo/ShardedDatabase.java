package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Secrets;
import io.omnisql.cli.system.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A router and its groups. Group G is a local cluster in the folder {@code group-G}, with ports that are 10 * (G - 1) higher. */
record ShardedDatabase(Caller caller, DataFolder folder, LocalPorts ports) {
    static final int GROUPS_MAX = 4;

    private static final String COUNT = "groups";
    private static final int PORTS_PER_GROUP = 10;

    boolean exists() {
        return folder.has(COUNT);
    }

    /** The number of groups, including those that are being emptied. */
    int count() {
        String text = folder.read(COUNT).orElse("0");
        if (!text.matches("[0-" + GROUPS_MAX + "]")) {
            throw Caller.failure(folder.file(COUNT) + " must contain a number from 1 to " + GROUPS_MAX);
        }
        return Integer.parseInt(text);
    }

    LocalRouter router() {
        return new LocalRouter(caller, folder, ports);
    }

    LocalCluster group(int number) {
        return group(number, caller);
    }

    /** Starts all servers, and adds or empties groups until there are this many. */
    void start(int wanted) {
        int count = Math.max(wanted, count());
        folder.write(COUNT, count);
        folder.createPassword();
        folder.createSecret(LocalRouter.SECRET, Secrets::key);
        IntStream.rangeClosed(1, count).forEach(this::startGroup);
        router().configure(groups(count), wanted);
        router().start();
        for (int number = count; number > wanted; number--) {
            caller.say("Emptying group " + number + " ...");
            router().awaitGroup(number, Set.of("REMOVED"));
            group(number).stop();
            folder.write(COUNT, number - 1);
            group(number).folder().delete();
        }
        router().configure(groups(wanted), wanted);
        router().awaitGroup(wanted, Set.of("FILLING", "ACTIVE", "DRAINING"));
    }

    /** Restarts the cluster in this folder as group 1. If the router refuses its schema, it runs again as before. */
    void adopt(LocalCluster cluster) {
        for (LocalNode node : cluster.nodes()) {
            if (node.isReader()) {
                throw Caller.failure("a local group cannot have read replicas. First run %s remove-node %d"
                        .formatted(caller.command(), node.number()));
            }
        }
        caller.say("Making the cluster group 1 ...");
        cluster.stop();
        folder.write(COUNT, Math.max(1, count())); // After an interruption, the next start moves the rest.
        move(cluster, group(1));
        try {
            start(count());
        } catch (Failure failure) {
            if (!router().hasRefusedFirstGroup()) {
                throw failure;
            }
            stop();
            move(group(1), cluster);
            delete();
            cluster.start();
            throw Caller.failure(
                    "the router has refused the cluster for the reason above. It runs again without groups");
        }
    }

    private static void move(LocalCluster from, LocalCluster to) {
        to.folder().create();
        List<Path> entries = Stream.concat(
                        Stream.of(DataFolder.PEER_SECRET, DataFolder.BACKUP_FOLDER)
                                .map(from.folder()::file),
                        from.nodes().stream().map(node -> node.folder().path()))
                .filter(Files::exists)
                .toList();
        for (Path entry : entries) {
            try {
                Files.move(entry, to.folder().path().resolve(entry.getFileName()));
            } catch (IOException e) {
                throw Failure.cannot("move " + entry, e);
            }
        }
    }

    void stop() {
        router().stop();
        groups(GROUPS_MAX).forEach(LocalCluster::stop);
    }

    /** Stops the servers and deletes their files. */
    void delete() {
        stop();
        groups(GROUPS_MAX).forEach(group -> group.folder().delete());
        router().deleteFiles();
        folder.deleteEntries(COUNT);
    }

    Stream<String> report() {
        Stream<String> groups = IntStream.rangeClosed(1, count())
                .boxed()
                .flatMap(number -> Stream.concat(
                        Stream.of("group " + number), group(number).report().map("  "::concat)));
        return Stream.concat(groups, router().report());
    }

    private void startGroup(int number) {
        caller.say("Starting group " + number + " ...");
        LocalCluster group = group(number, caller.quiet());
        DataFolder own = group.folder();
        own.createSecret(DataFolder.PASSWORD, () -> TextFiles.read(folder.file(DataFolder.PASSWORD)));
        own.write(DataFolder.PORT_OFFSET, group.ports().offset());
        for (String choice : List.of(DataFolder.POSTGRES_VERSION, DataFolder.POSTGRES_PROGRAMS)) {
            folder.read(choice).ifPresent(value -> own.write(choice, value));
        }
        group.start();
    }

    private List<LocalCluster> groups(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(this::group).toList();
    }

    private LocalCluster group(int number, Caller listener) {
        // A new group must have no table.
        var settings = Map.of(
                "OMNISQL_SQL_ROUTER_SECRET_FILE",
                folder.file(LocalRouter.SECRET).toString(),
                "OMNISQL_BOOTSTRAP_SQL",
                "SELECT 1");
        return new LocalCluster(
                listener, folder.child("group-" + number), ports.plus(PORTS_PER_GROUP * (number - 1)), settings);
    }
}
