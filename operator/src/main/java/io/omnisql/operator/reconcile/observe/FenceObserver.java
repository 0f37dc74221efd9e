package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.Pod;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.FenceContainer;
import io.omnisql.operator.plan.members.FenceView;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the state of fencing from the members' pods and their ConfigMap. */
public final class FenceObserver {
    private FenceObserver() {}

    /** The wanted and the observed state of fencing. */
    public static FenceView observe(OmniSqlCluster cluster, List<Pod> pods, Stream<ConfigMap> configMaps) {
        String applied = configMaps
                .filter(map ->
                        map.getMetadata().getName().equals(Names.of(cluster).settings()))
                .flatMap(map -> Stream.ofNullable(map.getData().get(FenceContainer.KEY)))
                .findFirst()
                .orElse(null);
        return new FenceView(
                cluster.getSpec().fencedOrdinal(),
                applied,
                names(pods, FenceObserver::waits),
                names(pods, FenceObserver::hasPassed));
    }

    /** Whether the fence container of the pod runs. */
    static boolean waits(Pod pod) {
        return state(pod).anyMatch(state -> state.getRunning() != null);
    }

    /** Pods of earlier releases have no fence container. */
    private static boolean hasPassed(Pod pod) {
        return pod.getSpec().getInitContainers().stream()
                        .noneMatch(container -> container.getName().equals(FenceContainer.NAME))
                || state(pod)
                        .anyMatch(state -> state.getTerminated() != null
                                && state.getTerminated().getExitCode() == 0);
    }

    private static Stream<ContainerState> state(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getInitContainerStatuses().stream())
                .filter(container -> container.getName().equals(FenceContainer.NAME))
                .flatMap(container -> Stream.ofNullable(container.getState()));
    }

    private static Set<String> names(List<Pod> pods, Predicate<Pod> selected) {
        return pods.stream()
                .filter(selected)
                .map(pod -> pod.getMetadata().getName())
                .collect(Collectors.toSet());
    }
}
