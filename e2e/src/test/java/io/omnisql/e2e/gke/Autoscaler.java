package io.omnisql.e2e.gke;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Adds a machine for a pod that fits nowhere. GKE's autoscaler simulates the scheduler; this one tries the pools with the real scheduler. */
final class Autoscaler {
    /** A pod is unschedulable for a moment while its claim is created. */
    private static final Duration PENDING_MIN = Duration.ofSeconds(10);

    /** Longer than the scheduler's longest pause between two attempts. */
    private static final Duration TRIAL_MAX = Duration.ofSeconds(25);

    private final KubernetesClient client;
    private final Fleet fleet;
    private final List<NodePool> pools;
    private final Disks disks;

    Autoscaler(KubernetesClient client, Fleet fleet, List<NodePool> pools, Disks disks) {
        this.client = client;
        this.fleet = fleet;
        this.pools = pools;
        this.disks = disks;
    }

    /** Places one pending pod. Throws {@link IllegalStateException} with the scheduler's reasons if the pods would be pending for good. */
    void step() throws IOException, InterruptedException {
        List<Pod> pending = client.pods().inAnyNamespace().withField("spec.nodeName", "").list().getItems().stream()
                .filter(pod -> refusal(pod).isPresent())
                .toList();
        if (!pending.isEmpty()) {
            placeOneOf(pending);
        }
    }

    private static Optional<PodCondition> refusal(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(condition -> "Unschedulable".equals(condition.getReason()))
                .filter(condition -> Instant.parse(condition.getLastTransitionTime())
                        .isBefore(Instant.now().minus(PENDING_MIN)))
                .findFirst();
    }

    private void placeOneOf(List<Pod> pending) throws IOException, InterruptedException {
        List<NodePool> growing = pools.stream()
                .filter(pool -> fleet.sizeOf(pool) < pool.max())
                .sorted(Comparator.comparingLong(fleet::sizeOf).reversed()) // Only the pods' own rules may spread them.
                .toList();
        Pod first = pending.getFirst();
        String reasons = reasons(first);
        for (NodePool pool : growing) {
            String machine = fleet.add(pool);
            if (isOnePlacedSoon(pending)) {
                return;
            }
            reasons = reasons(first);
            fleet.remove(machine);
        }
        if (!growing.isEmpty() || !isOnePlacedSoon(pending)) {
            throw new IllegalStateException("No pool can add a machine for the pod %s: %s"
                    .formatted(first.getMetadata().getName(), reasons));
        }
    }

    private String reasons(Pod pod) {
        return refusal(client.resource(pod).require())
                .map(PodCondition::getMessage)
                .orElse("");
    }

    /** The scheduler decides which of the pods gets a new machine. */
    private boolean isOnePlacedSoon(List<Pod> pending) {
        try {
            Awaitility.await()
                    .atMost(TRIAL_MAX)
                    .pollInterval(Duration.ofSeconds(1))
                    .pollInSameThread()
                    .until(() -> {
                        disks.step();
                        return pending.stream()
                                .map(pod -> client.resource(pod).get())
                                .anyMatch(now -> now == null || now.getSpec().getNodeName() != null);
                    });
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }
}
