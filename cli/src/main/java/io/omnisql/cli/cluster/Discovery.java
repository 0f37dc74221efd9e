package io.omnisql.cli.cluster;

import io.omnisql.cli.system.ExitCode;
import io.omnisql.cli.system.Failure;
import io.omnisql.cli.system.Installation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the cluster outside Kubernetes. It looks only at files and variables, and never scans ports. */
public record Discovery(Installation installation, Connections connections) {
    /** The name of the systemd service. */
    public static final String SERVICE = "omnisql-node";

    static final String OWN_NAME = "this-node";

    /** The environment of the systemd service. */
    public static final Path SERVICE_SETTINGS = Path.of("/etc/omnisql/node.env");

    private record Addresses(String description, List<Node> nodes) implements Cluster {}

    /** The nodes at these management addresses. */
    public Cluster at(List<String> urls) {
        return new Addresses(
                "the cluster at " + String.join(", ", urls),
                urls.stream().map(connections::remote).toList());
    }

    /** The local cluster or the single node in this data folder. */
    public Cluster in(Path folder) {
        return MachineCluster.in(folder, connections)
                .orElseThrow(() -> new Failure(ExitCode.UNREACHABLE, "There is no cluster in " + folder));
    }

    /** The node that runs with this file of settings. */
    public Cluster configuredBy(Path file) {
        return MachineCluster.ofNode(OWN_NAME, NodeSettings.of(file, installation.environment()), connections);
    }

    /** The cluster of the environment. Otherwise the first that answers of those in the usual folders, and the service. */
    public Cluster find() {
        return installation
                .variable("OMNISQL_DATA")
                .map(folder -> in(Path.of(folder)))
                .or(this::ofEnvironment)
                .orElseGet(this::atUsualPlaces);
    }

    private Optional<Cluster> ofEnvironment() {
        NodeSettings settings = NodeSettings.of(installation.environment());
        return settings.path(NodeSettings.FILE_VARIABLE)
                .map(this::configuredBy)
                .or(() -> settings.path("omnisql.node.data-folder")
                        .map(_ -> MachineCluster.ofNode(OWN_NAME, settings, connections)));
    }

    private Cluster atUsualPlaces() {
        List<Cluster> found = new ArrayList<>();
        MachineCluster.in(installation.member(), connections).ifPresent(found::add);
        MachineCluster.in(installation.localCluster(), connections).ifPresent(found::add);
        MachineCluster.in(installation.singleNode(), connections).ifPresent(found::add);
        if (Files.isReadable(SERVICE_SETTINGS) || (found.isEmpty() && Files.exists(SERVICE_SETTINGS))) {
            found.add(MachineCluster.ofNode(SERVICE, serviceSettings(), connections));
        }
        if (found.isEmpty()) {
            throw new Failure(
                    ExitCode.UNREACHABLE,
                    "No cluster was found on this machine. Start one with 'omnisql demo' or 'omnisql init', or name one with --data,"
                            + " --config, --url or --kubernetes");
        }
        return found.stream()
                .filter(cluster -> found.size() == 1 || Survey.of(cluster).hasAnswer())
                .findFirst()
                .orElse(found.getFirst());
    }

    private static NodeSettings serviceSettings() {
        NodeSettings environment = NodeSettings.of(SERVICE_SETTINGS, Map.of());
        return environment
                .path(NodeSettings.FILE_VARIABLE)
                .filter(_ -> environment.path("omnisql.node.data-folder").isEmpty())
                .map(file -> NodeSettings.of(file, Map.of()))
                .orElse(environment);
    }
}
