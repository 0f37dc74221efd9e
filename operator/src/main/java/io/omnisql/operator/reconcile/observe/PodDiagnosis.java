package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.omnisql.operator.dependent.node.FenceContainer;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.status.Obstacle;
import io.omnisql.operator.plan.status.Obstacle.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains from the status of a pod why it is not ready. Causes that need no action, such as a normal start, are not reported. */
public final class PodDiagnosis {
    /** Time that the scheduler, the volume and the containers of a healthy pod may need. */
    private static final Duration SCHEDULING = Duration.ofSeconds(20);

    private static final Duration START = Duration.ofMinutes(2);
    private static final Duration KILL_REPORTED = Duration.ofHours(1);
    /** The kubelet waits 10 s before a restart, and twice as long each time, up to 5 minutes. */
    private static final Duration BACK_OFF = Duration.ofSeconds(10);

    private static final int DOUBLINGS_MAX = 5;
    private static final int LENGTH_MAX = 250;
    private static final int RESTARTS_MIN = 2;
    private static final int REFUSED_TO_START = 78;
    private static final Set<String> IMAGE = Set.of(
            "ErrImagePull",
            "ImagePullBackOff",
            "InvalidImageName",
            "ErrImageNeverPull",
            "ImageInspectError",
            "RegistryUnavailable");
    private static final Set<String> CONTAINER =
            Set.of("CreateContainerConfigError", "CreateContainerError", "RunContainerError");

    private PodDiagnosis() {}

    /** The reason why the pod is not ready; empty if it is ready, terminating, or may just be starting. */
    public static Optional<Obstacle> of(Pod pod, Instant now) {
        return isExpected(pod)
                ? containers(pod)
                        .flatMap(container -> container(pod, container).stream())
                        .findFirst()
                        .or(() -> evicted(pod))
                        .or(() -> unscheduled(pod, now))
                : Optional.empty();
    }

    /** Whether the pod has waited for its volumes or containers for longer than usual, so that events may have the cause. */
    static boolean isHeldUp(Pod pod, Instant now) {
        return isExpected(pod)
                && isOlder(pod.getMetadata().getCreationTimestamp(), SCHEDULING, now)
                && containers(pod).noneMatch(PodDiagnosis::isRunning);
    }

    /** Whether the node is ready, and only another container keeps the pod from being so. */
    static boolean lacksOnlySidecar(Pod pod) {
        return containers(pod).anyMatch(container -> container.getName().equals("node") && isReady(container))
                && !containers(pod).allMatch(PodDiagnosis::isReady);
    }

    /** Whether the node has ended, and the kubelet has not restarted it long after its back-off. */
    static boolean missesRestart(Pod pod, Instant now) {
        return isExpected(pod)
                && containers(pod)
                        .anyMatch(container -> container.getName().equals("node") && isOverdue(container, now));
    }

    private static boolean isOverdue(ContainerStatus container, Instant now) {
        var end = container.getState() == null ? null : container.getState().getTerminated();
        int doublings = Math.min(Objects.requireNonNullElse(container.getRestartCount(), 0), DOUBLINGS_MAX);
        return end != null
                && isOlder(
                        end.getFinishedAt(),
                        BACK_OFF.multipliedBy(1L << doublings).plus(START),
                        now);
    }

    private static boolean isReady(ContainerStatus container) {
        return Boolean.TRUE.equals(container.getReady());
    }

    private static boolean isRunning(ContainerStatus container) {
        return container.getState() != null && container.getState().getRunning() != null;
    }

    /** Whether the pod is not ready, but should become so. */
    private static boolean isExpected(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && !FenceObserver.waits(pod)
                && condition(pod, "Ready")
                        .filter(ready -> ready.getStatus().equals("True"))
                        .isEmpty();
    }

    private static Optional<PodCondition> condition(Pod pod, String type) {
        return pod.getStatus() == null
                ? Optional.empty()
                : pod.getStatus().getConditions().stream()
                        .filter(condition -> condition.getType().equals(type))
                        .findFirst();
    }

    private static Stream<ContainerStatus> containers(Pod pod) {
        return pod.getStatus() == null
                ? Stream.empty()
                : Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream());
    }

    private static Optional<Obstacle> container(Pod pod, ContainerStatus container) {
        ContainerStateWaiting waiting =
                container.getState() == null ? null : container.getState().getWaiting();
        String reason = waiting == null ? "" : Objects.requireNonNullElse(waiting.getReason(), "");
        if (IMAGE.contains(reason)) {
            return Optional.of(new Obstacle(
                    Reason.ImageNotPulled,
                    "%s: the image %s cannot be pulled. Correct its name in spec.images, postgresql.version, podAdditions or the Secret in images.pullSecret, or load the image onto the machines"
                            .formatted(pod.getMetadata().getName(), container.getImage())));
        }
        if (waiting != null && CONTAINER.contains(reason)) {
            return Optional.of(new Obstacle(
                    Reason.ContainerNotCreated,
                    "%s: Kubernetes cannot create the container %s: %s"
                            .formatted(
                                    pod.getMetadata().getName(),
                                    container.getName(),
                                    shortened(waiting.getMessage()))));
        }
        var ended = lastEnd(container);
        boolean again = reason.equals("CrashLoopBackOff")
                || Objects.requireNonNullElse(container.getRestartCount(), 0) >= RESTARTS_MIN;
        // The fence container ends normally at each start of its pod.
        return ended.filter(
                        end -> end.getExitCode() != 0 || !container.getName().equals(FenceContainer.NAME))
                .filter(end -> again || isOutOfMemory(end))
                .map(end -> crash(pod, container, end));
    }

    /** A container that was killed at its memory limit within the last hour, even if the pod is ready again. */
    public static Optional<Obstacle> memoryKill(Pod pod, Instant now) {
        return containers(pod)
                .flatMap(container -> lastEnd(container)
                        .filter(end -> isOutOfMemory(end) && !isOlder(end.getFinishedAt(), KILL_REPORTED, now))
                        .map(end -> crash(pod, container, end))
                        .stream())
                .findFirst();
    }

    private static Optional<ContainerStateTerminated> lastEnd(ContainerStatus container) {
        return Stream.of(container.getState(), container.getLastState())
                .flatMap(state -> Stream.ofNullable(state == null ? null : state.getTerminated()))
                .findFirst();
    }

    private static boolean isOutOfMemory(ContainerStateTerminated end) {
        return "OOMKilled".equals(end.getReason());
    }

    private static Obstacle crash(Pod pod, ContainerStatus container, ContainerStateTerminated end) {
        String name = pod.getMetadata().getName();
        if (isOutOfMemory(end)) {
            String advice = switch (container.getName()) {
                case "pooler" -> "Raise spec.pooler.maxClientConnections, from which the limit is computed";
                case "queries" -> "Remove some of spec.monitoring.queries";
                case "node", "postgres" -> "Raise spec.resources.%s.memory".formatted(container.getName());
                default -> "Kubernetes restarts it. For a sidecar of spec.podAdditions, raise its memory";
            };
            return new Obstacle(
                    Reason.OutOfMemory,
                    "%s: the container %s needed more than its memory limit and was killed. %s"
                            .formatted(name, container.getName(), advice));
        }
        String cause = end.getExitCode() == REFUSED_TO_START
                ? "refuses its settings or the format of its data"
                : "ends repeatedly with exit code %d".formatted(end.getExitCode());
        return new Obstacle(
                Reason.ContainerEnds,
                "%s: the container %s %s. Its log has the cause: kubectl logs %s -c %s --previous"
                        .formatted(name, container.getName(), cause, name, container.getName()));
    }

    private static Optional<Obstacle> evicted(Pod pod) {
        return pod.getStatus() != null && "Failed".equals(pod.getStatus().getPhase())
                ? Optional.of(new Obstacle(
                        Reason.PodFailed,
                        "%s has ended: %s"
                                .formatted(
                                        pod.getMetadata().getName(),
                                        shortened(pod.getStatus().getMessage()))))
                : Optional.empty();
    }

    private static Optional<Obstacle> unscheduled(Pod pod, Instant now) {
        return condition(pod, "PodScheduled")
                .filter(scheduled ->
                        "Unschedulable".equals(scheduled.getReason())) // The scheduler retries after its own errors.
                .filter(scheduled -> isOlder(pod.getMetadata().getCreationTimestamp(), SCHEDULING, now))
                .map(scheduled -> new Obstacle(
                        Reason.PodNotScheduled,
                        "%s: no machine can run the pod: %s. Add machines or memory, or change spec.resources or spec.scheduling"
                                .formatted(pod.getMetadata().getName(), shortened(scheduled.getMessage()))));
    }

    /**
     * Why a pod runs, but is not ready. A problem that its node names is reported once it is no longer a passing one. A migration and
     * a restore have conditions of their own.
     */
    static Optional<Obstacle> running(Pod pod, NodeReadiness node, Instant now) {
        if (node.isUnmigrated() || node.isRestoring()) {
            return Optional.empty();
        }
        if (node.problem() == null) {
            return silent(pod, now);
        }
        return condition(pod, "Ready")
                .filter(ready -> isExpected(pod) && isOlder(ready.getLastTransitionTime(), SCHEDULING, now))
                .map(ready -> new Obstacle(Reason.PodNotReady, pod.getMetadata().getName() + ": " + node.problem()));
    }

    /** Whether the pod runs, but is not ready for longer than a start takes. Only its logs have the cause. */
    static Optional<Obstacle> silent(Pod pod, Instant now) {
        String name = pod.getMetadata().getName();
        return condition(pod, "Ready")
                .filter(ready -> isExpected(pod) && isOlder(ready.getLastTransitionTime(), START, now))
                .filter(ready -> containers(pod).anyMatch(PodDiagnosis::isRunning))
                .map(ready -> new Obstacle(
                        Reason.PodNotReady,
                        "%s runs, but has not been ready for more than %d minutes: it rewinds or fetches its data, or its PostgreSQL does not start. The logs have the cause: kubectl logs %s -c postgres, kubectl logs %s -c node"
                                .formatted(name, START.toMinutes(), name, name)));
    }

    private static boolean isOlder(@Nullable String time, Duration age, Instant now) {
        return time != null && Instant.parse(time).plus(age).isBefore(now);
    }

    /**
     * One line of limited length. Removes the scheduler's details about preemption, which change often and do not help.
     */
    public static String shortened(@Nullable String text) {
        String line = Objects.requireNonNullElse(text, "no cause was reported")
                .replaceAll("\\p{Cntrl}+", " ")
                .replaceFirst("[.,]? ?preemption: .*", "")
                .strip()
                .replaceFirst("[.]$", "");
        return line.length() <= LENGTH_MAX ? line : line.substring(0, LENGTH_MAX) + "…";
    }
}
