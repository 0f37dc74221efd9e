package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.status.Obstacle;
import io.omnisql.operator.plan.status.Obstacle.Reason;
import io.omnisql.operator.plan.status.Obstacles;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why pods are missing or not ready. It reads events only if the status of the pods is not sufficient: for
 * pods that were not created, and for volumes.
 */
public final class ObstacleObserver {
    private static final Logger LOG = Logger.getLogger(ObstacleObserver.class);
    private static final long EVENTS_MAX = 50;

    /** Controllers repeat a failed attempt, and the event about it, after at most 17 minutes. */
    private static final Duration VALID = Duration.ofMinutes(20);

    private final KubernetesClient client;
    private final Clock clock;

    public ObstacleObserver(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** The obstacles for members and read replicas that are not ready. */
    public Obstacles observe(OmniSqlCluster cluster, Observation observation) {
        var spec = cluster.getSpec();
        if (spec.paused() || spec.hibernate()) {
            return new Obstacles(null, null);
        }
        var members = of(observation.podSet(), observation.pods(), observation.readiness());
        var readers = observation.readers();
        if (readers.ready() >= spec.readers().replicas()) {
            return new Obstacles(members, null);
        }
        var names = Names.of(cluster);
        var pods = client.pods()
                .inNamespace(names.namespace())
                .withLabels(names.readerSelector())
                .list()
                .getItems();
        return new Obstacles(members, of(observation.readerSet(), pods, Map.of()));
    }

    /** The most important obstacle for the pods of this StatefulSet; null if there is none, or if they may just be starting. */
    private @Nullable Obstacle of(@Nullable StatefulSet podSet, List<Pod> pods, Map<String, NodeReadiness> readiness) {
        if (podSet == null) {
            return null;
        }
        var now = clock.instant();
        Function<Pod, NodeReadiness> node =
                pod -> readiness.getOrDefault(pod.getMetadata().getUid(), NodeReadiness.UNKNOWN);
        var held = pods.stream().filter(pod -> PodDiagnosis.isHeldUp(pod, now)).findFirst();
        var missing = pods.size() < Objects.requireNonNullElse(podSet.getSpec().getReplicas(), 0)
                ? notCreated(podSet)
                : Optional.<Obstacle>empty();
        return missing.or(() -> held.flatMap(this::volume))
                .or(() -> pods.stream()
                        .flatMap(pod -> PodDiagnosis.of(pod, now).stream())
                        .findFirst())
                .or(() -> held.flatMap(this::mount))
                .or(() -> pods.stream() // A missing leader may only follow from the obstacle of another pod.
                        .sorted(Comparator.comparing(pod -> node.apply(pod).lacksLeader()))
                        .flatMap(pod -> PodDiagnosis.running(pod, node.apply(pod), now).stream())
                        .findFirst())
                .orElse(null);
    }

    private Optional<Obstacle> notCreated(StatefulSet podSet) {
        return warning(podSet, "FailedCreate")
                .map(cause -> cause.replaceFirst("^create .* failed error: ", ""))
                .map(cause -> new Obstacle(
                        Reason.PodNotCreated,
                        cause.endsWith("is being deleted")
                                ? "a volume claim was deleted, and its pod gets a new one when it is gone: " + cause
                                : "Kubernetes refuses to create a pod: %s. Change the quota or rule that it names, or spec.resources"
                                        .formatted(cause)));
    }

    private Optional<Obstacle> volume(Pod pod) {
        return pod.getSpec().getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .flatMap(used -> Stream.ofNullable(client.persistentVolumeClaims()
                        .inNamespace(pod.getMetadata().getNamespace())
                        .withName(used.getClaimName())
                        .get()))
                .filter(claim -> claim.getStatus() == null
                        || "Pending".equals(claim.getStatus().getPhase()))
                .flatMap(claim -> volume(claim).stream())
                .findFirst();
    }

    private Optional<Obstacle> volume(PersistentVolumeClaim claim) {
        return warning(claim, "ProvisioningFailed")
                .map(cause -> new Obstacle(
                        Reason.VolumeNotProvisioned,
                        "the volume %s cannot be provided: %s. Create the storage class, or change spec.storage.storageClassName"
                                .formatted(claim.getMetadata().getName(), cause)));
    }

    private Optional<Obstacle> mount(Pod pod) {
        return Stream.of("FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox")
                .flatMap(reason -> warning(pod, reason).stream())
                .findFirst()
                .map(cause -> new Obstacle(
                        Reason.PodNotStarted,
                        "%s: its machine cannot start the pod: %s"
                                .formatted(pod.getMetadata().getName(), cause)));
    }

    /** The newest warning with this reason about the object. Without the right to read events the status only lacks the cause. */
    private Optional<String> warning(HasMetadata object, String reason) {
        var valid = clock.instant().minus(VALID);
        var about = new ListOptionsBuilder()
                .withFieldSelector("regarding.uid=%s,reason=%s"
                        .formatted(object.getMetadata().getUid(), reason))
                .withLimit(EVENTS_MAX)
                .build();
        try {
            return client
                    .events()
                    .v1()
                    .events()
                    .inNamespace(object.getMetadata().getNamespace())
                    .list(about)
                    .getItems()
                    .stream()
                    .filter(event -> time(event).isAfter(valid))
                    .max(Comparator.comparing(ObstacleObserver::time))
                    .map(event -> PodDiagnosis.shortened(event.getNote()));
        } catch (KubernetesClientException e) {
            LOG.debugf(
                    e, "Events cannot be read: object=%s", object.getMetadata().getName());
            return Optional.empty();
        }
    }

    /** When the event was last repeated. */
    private static Instant time(Event event) {
        if (event.getSeries() != null && event.getSeries().getLastObservedTime() != null) {
            return Instant.parse(event.getSeries().getLastObservedTime().getTime());
        }
        if (event.getDeprecatedLastTimestamp() != null) {
            return Instant.parse(event.getDeprecatedLastTimestamp());
        }
        return event.getEventTime() == null
                ? Instant.parse(event.getMetadata().getCreationTimestamp())
                : Instant.parse(event.getEventTime().getTime());
    }
}
