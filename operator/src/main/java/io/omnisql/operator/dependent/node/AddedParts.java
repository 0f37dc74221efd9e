package io.omnisql.operator.dependent.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import io.omnisql.operator.api.PodAdditions;
import java.util.List;
import java.util.Set;

/** Adds {@link PodAdditions} to the pod of a node. */
final class AddedParts {
    /** With it, a user's volume cannot replace one of the operator's, and a sidecar cannot mount the data or PostgreSQL's socket. */
    private static final String VOLUME_PREFIX = "added-";

    private static final Set<String> EXTENDED = Set.of("node", "postgres");

    /** The fields of the spec have the names of Kubernetes. */
    private static final ObjectMapper CONVERTER = new ObjectMapper();

    private AddedParts() {}

    /** The sidecars are no init containers, so that the node starts and votes also if one of them cannot start. */
    static PodSpec in(PodSpec own, OmniSqlClusterSpec spec) {
        var additions = spec.podAdditions();
        if (additions == null) {
            return own;
        }
        return own.edit()
                .withInitContainers(extended(own.getInitContainers(), additions))
                .withContainers(extended(own.getContainers(), additions))
                .addAllToContainers(additions.sidecars().stream()
                        .map(each -> sidecar(each, spec.images()))
                        .toList())
                .addAllToVolumes(
                        additions.volumes().stream().map(AddedParts::volume).toList())
                .build();
    }

    private static List<Container> extended(List<Container> containers, PodAdditions additions) {
        return containers.stream()
                .map(container -> EXTENDED.contains(container.getName())
                        ? container
                                .edit()
                                .addAllToEnv(variables(additions.env()))
                                .addAllToVolumeMounts(mounts(additions.volumeMounts()))
                                .build()
                        : container)
                .toList();
    }

    private static Container sidecar(PodAdditions.Sidecar wanted, OmniSqlClusterSpec.Images images) {
        return PostgresContainer.ofImage(wanted.image(), images, wanted.name())
                .withCommand(wanted.command())
                .withArgs(wanted.args())
                .withEnv(variables(wanted.env()))
                .withPorts(wanted.ports().stream()
                        .map(port -> NodeContainer.port(port.name(), port.containerPort()))
                        .toList())
                .withVolumeMounts(mounts(wanted.volumeMounts()))
                .withResources(PostgresContainer.resources(new OmniSqlClusterSpec.Resources.Container(
                        wanted.resources().cpu(), wanted.resources().memory())))
                .build();
    }

    private static List<EnvVar> variables(List<PodAdditions.Variable> wanted) {
        return wanted.stream()
                .map(variable -> CONVERTER.convertValue(variable, EnvVar.class))
                .toList();
    }

    private static List<VolumeMount> mounts(List<PodAdditions.Mount> wanted) {
        return wanted.stream()
                .map(mount -> CONVERTER
                        .convertValue(mount, VolumeMount.class)
                        .edit()
                        .withName(VOLUME_PREFIX + mount.name())
                        .build())
                .toList();
    }

    private static Volume volume(PodAdditions.Volume wanted) {
        return CONVERTER
                .convertValue(wanted, Volume.class)
                .edit()
                .withName(VOLUME_PREFIX + wanted.name())
                .build();
    }
}
