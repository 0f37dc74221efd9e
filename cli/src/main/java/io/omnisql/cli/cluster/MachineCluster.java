package io.omnisql.cli.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Nodes on this machine: the local cluster, or a single node. */
record MachineCluster(String description, List<MachineNode> members, Optional<String> startAdvice) implements Cluster {
    /** The router has the ports that a node with this number would have. */
    private static final int ROUTER = 0;

    /** One node with these settings. */
    static MachineCluster ofNode(String name, NodeSettings settings, Connections connections) {
        return new MachineCluster(
                "the node on this machine", List.of(new MachineNode(name, settings, connections)), Optional.empty());
    }

    /** What {@code omnisql demo} or {@code omnisql start} has created in this folder, if anything. */
    static Optional<Cluster> in(Path folder, Connections connections) {
        Path file = folder.resolve(NodeSettings.FILE);
        if (Files.exists(file)) {
            NodeSettings settings = NodeSettings.of(file, connections.environment());
            var node =
                    new MachineNode(settings.hasOwnAuthority() ? Discovery.OWN_NAME : "node-1", settings, connections);
            return Optional.of(
                    new MachineCluster("the node in " + folder, List.of(node), adviceToRun("start", folder)));
        }
        if (Files.isRegularFile(folder.resolve("groups"))) {
            Optional<Node> router = Optional.of(localNode(folder, ROUTER, connections));
            return in(folder.resolve("group-1"), connections).map(first -> new LocalGroups(folder, first, router));
        }
        List<MachineNode> nodes = IntStream.rangeClosed(1, LocalPorts.NODES_MAX)
                .filter(number -> Files.isDirectory(folder.resolve("node-" + number)))
                .mapToObj(number -> localNode(folder, number, connections))
                .toList();
        // A group needs the settings that its sharded database gives it.
        Path parent = folder.toAbsolutePath().resolve("..").normalize();
        Path whole = Files.isRegularFile(parent.resolve("groups")) ? parent : folder;
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new MachineCluster("the local cluster in " + folder, nodes, adviceToRun("demo", whole)));
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(members);
    }

    @Override
    public List<String> secrets() {
        return members.stream().flatMap(MachineNode::secrets).toList();
    }

    private static Optional<String> adviceToRun(String command, Path folder) {
        return Optional.of("If it is stopped, run: omnisql %s --data '%s'"
                .formatted(command, folder.toString().replace("'", "'\\''")));
    }

    private static MachineNode localNode(Path folder, int number, Connections connections) {
        String name = "node-" + number;
        LocalPorts ports = LocalPorts.storedIn(folder).plus(number);
        var settings = NodeSettings.of(Map.of(
                "omnisql.node.data-folder",
                folder.resolve(name).toString(),
                "omnisql.sql.port",
                Integer.toString(ports.sql()),
                "omnisql.http.port",
                Integer.toString(ports.http()),
                "omnisql.admin.port",
                Integer.toString(ports.admin()),
                "omnisql.bootstrap.password-file",
                folder.resolve("password").toString(),
                "omnisql.peer.secret-file",
                folder.resolve("peer-secret").toString()));
        return new MachineNode(name, settings, connections);
    }
}
