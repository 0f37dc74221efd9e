package io.omnisql.cli.demo;

import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.system.Secrets;
import io.omnisql.cli.system.TextFiles;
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
        folder.read(DataFolder.POSTGRES_PROGRAMS).ifPresent(path -> own.write(DataFolder.POSTGRES_PROGRAMS, path));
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
