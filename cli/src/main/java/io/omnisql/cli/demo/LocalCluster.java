package io.omnisql.cli.demo;

import io.omnisql.admin.MembershipView;
import io.omnisql.admin.client.Json;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.cli.cluster.LocalPorts;
import io.omnisql.cli.cluster.NodeSettings;
import io.omnisql.cli.system.Installation;
import io.omnisql.cli.system.Secrets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes in one data folder. Node N has the folder {@code node-N}.
 *
 * @param settings further environment variables for the nodes that this command starts
 */
record LocalCluster(Caller caller, DataFolder folder, LocalPorts ports, Map<String, String> settings) {
    private static final int INITIAL_MEMBERS = 3;

    LocalNode node(int number) {
        return new LocalNode(number, folder.child("node-" + number), ports.plus(number));
    }

    /** Also those that do not exist. */
    List<LocalNode> possibleNodes() {
        return range(1, LocalPorts.NODES_MAX);
    }

    /** All nodes that have a folder; if there are none, the initial members. */
    List<LocalNode> nodes() {
        List<LocalNode> existing =
                possibleNodes().stream().filter(node -> node.folder().exists()).toList();
        return existing.isEmpty() ? range(1, INITIAL_MEMBERS) : existing;
    }

    /** One of these nodes that runs and votes. */
    LocalNode member(Predicate<LocalNode> isCandidate) {
        return nodes().stream()
                .filter(isCandidate)
                .filter(node -> node.runs()
                        && node.membership().filter(MembershipView::votes).isPresent())
                .findFirst()
                .orElseThrow(
                        () -> Caller.failure("no other member is running. Start the cluster with " + caller.command()));
    }

    /** Creates the folders of this many read replicas, whose numbers follow those of the initial members. */
    void createReaders(int count) {
        List<LocalNode> readers = range(INITIAL_MEMBERS + 1, INITIAL_MEMBERS + count);
        for (LocalNode node : readers) {
            if (node.folder().exists() && !node.isReader()) {
                throw Caller.failure(node.name() + " exists already and is not a read replica");
            }
        }
        createFolders();
        readers.forEach(node -> node.folder().write(LocalNode.READER, ""));
    }

    List<LocalGateway> gateways() {
        return LocalGateway.existing(this);
    }

    /** Creates the folders of this many gateways, and removes the others. */
    void keepGateways(int count) {
        for (LocalGateway gateway : LocalGateway.possible(this)) {
            if (gateway.number() <= count) {
                gateway.folder().create();
            } else if (gateway.folder().exists()) {
                gateway.delete();
            }
        }
    }

    /** Fails if the cluster was created with other ports. Its members have stored these, and would not find each other. */
    void checkPortsAreUnchanged() {
        LocalPorts original = nodes().stream()
                .flatMap(node -> node.portsAtCreation().stream())
                .findFirst()
                .orElse(ports);
        if (!original.equals(ports)) {
            throw Caller.failure(
                    "the cluster in %s cannot change its ports. Use --port-offset %d instead of %d, or delete its data with --fresh"
                            .formatted(folder.path(), original.offset(), ports.offset()));
        }
    }

    /** Starts all nodes, and waits until they are ready. */
    void start() {
        folder.createPassword();
        launch(nodes());
        gateways().forEach(LocalGateway::launch);
        caller.say("Waiting for a leader ...");
        new LeaderWait(caller, folder, nodes()).await();
        gateways().forEach(LocalGateway::awaitReady);
    }

    /** Starts one node, and waits until it is ready. */
    void start(LocalNode node) {
        launch(List.of(node));
        new LeaderWait(caller, folder, List.of(node)).await();
    }

    /** Starts the processes that do not run. It starts none if a port is in use. */
    void launch(List<LocalNode> nodes) {
        List<LocalNode> stopped = new ArrayList<>();
        for (LocalNode node : nodes) {
            if (node.runs()) {
                caller.say("Node " + node.number() + " runs already.");
            } else {
                LocalPorts own = node.ports();
                Loopback.checkFree(node.name(), own.sql(), own.http(), own.admin(), own.peer());
                stopped.add(node);
            }
        }
        createFolders();
        folder.createSecret(DataFolder.PEER_SECRET, Secrets::key);
        Installation installation = caller.installation();
        for (LocalNode node : stopped) {
            node.process().start(installation.launchInBackground("node").with(environment(node)), installation.home());
        }
    }

    void stop() {
        gateways().forEach(LocalGateway::stop);
        nodes().forEach(node -> node.stop(caller.terminal()));
    }

    /** Stops the nodes and deletes their files. Other files in the folder stay. */
    void delete() {
        stop();
        gateways().forEach(LocalGateway::delete);
        nodes().forEach(node -> node.folder().delete());
        folder.deleteEntries(
                DataFolder.PASSWORD,
                DataFolder.NETRC,
                DataFolder.PEER_SECRET,
                DataFolder.PORT_OFFSET,
                DataFolder.POSTGRES_PROGRAMS,
                DataFolder.POSTGRES_VERSION,
                DataFolder.BACKUP_FOLDER);
    }

    Stream<String> report() {
        return Stream.concat(
                nodes().stream().flatMap(LocalNode::report), gateways().stream().flatMap(LocalGateway::report));
    }

    /** All at once, because {@link #nodes} would miss an initial member without a folder. */
    private void createFolders() {
        nodes().forEach(node -> node.folder().create());
    }

    /** Stores the version and the programs that a major upgrade or its rollback has given the members, so that new nodes get them too. */
    void followUpgrade() {
        String stored = folder.read(DataFolder.POSTGRES_VERSION).orElse(PostgresVersion.DEFAULT.toString());
        nodes().stream()
                .filter(node -> !node.isReader())
                .flatMap(node -> node.folder().read("upgrade.json").flatMap(Json::parse).stream())
                .map(file -> file.path("installation"))
                .findFirst()
                .ifPresent(installation -> {
                    String version = installation.path("version").asString().replace("V", "");
                    if (!version.equals(stored)) {
                        folder.deleteEntries(DataFolder.POSTGRES_PROGRAMS);
                        Optional.ofNullable(installation.path("folder").stringValue(null))
                                .ifPresent(programs -> folder.write(DataFolder.POSTGRES_PROGRAMS, programs));
                        folder.write(DataFolder.POSTGRES_VERSION, version);
                    }
                });
    }

    private Map<String, String> environment(LocalNode node) {
        followUpgrade();
        Map<String, String> variables = new HashMap<>(settings);
        variables.put("OMNISQL_NODE_DATA_FOLDER", node.folder().path().toString());
        variables.put(
                "OMNISQL_BOOTSTRAP_PASSWORD_FILE",
                folder.file(DataFolder.PASSWORD).toString());
        variables.put(
                "OMNISQL_PEER_SECRET_FILE", folder.file(DataFolder.PEER_SECRET).toString());
        variables.put("OMNISQL_SQL_PORT", Integer.toString(node.ports().sql()));
        variables.put("OMNISQL_HTTP_PORT", Integer.toString(node.ports().http()));
        variables.put("OMNISQL_ADMIN_PORT", Integer.toString(node.ports().admin()));
        variables.put("OMNISQL_PEER_PORT", Integer.toString(node.ports().peer()));
        folder.read(DataFolder.POSTGRES_PROGRAMS)
                .ifPresent(path -> variables.put("OMNISQL_POSTGRES_PROGRAMS_FOLDER", path));
        folder.read(DataFolder.POSTGRES_VERSION).ifPresent(major -> variables.put("OMNISQL_POSTGRES_VERSION", major));
        folder.read(DataFolder.BACKUP_FOLDER).ifPresent(path -> variables.put("OMNISQL_BACKUP_LOCATION", path));
        boolean isInitial = node.number() <= INITIAL_MEMBERS && !node.folder().has(LocalNode.JOINED_LATER);
        variables.put(
                NodeSettings.FILE_VARIABLE, "config/server-" + (isInitial ? node.number() : "new") + ".properties");
        if (isInitial) {
            range(1, INITIAL_MEMBERS)
                    .forEach(each -> variables.put("OMNISQL_CLUSTER_MEMBERS_" + each.number(), each.peerAddress()));
        }
        if (node.isReader()) {
            variables.put(
                    "OMNISQL_READER_MEMBERS",
                    possibleNodes().stream()
                            .filter(other -> other.number() != node.number())
                            .map(LocalNode::peerAddress)
                            .collect(Collectors.joining(",")));
        }
        variables.replaceAll((_, value) -> value.replace("$", "\\$")); // A dollar sign would begin an expression.
        return variables;
    }

    private List<LocalNode> range(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(this::node).toList();
    }
}
