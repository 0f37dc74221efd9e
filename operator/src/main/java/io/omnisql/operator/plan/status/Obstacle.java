package io.omnisql.operator.plan.status;

import java.util.Arrays;

/**
 * Why a pod is not ready, as far as Kubernetes reports it.
 *
 * @param message what happened to which object, and what to do. It stays the same while the cause does
 */
public record Obstacle(Reason reason, String message) {
    /** The kind of obstacle; the name is the reason of a condition. */
    public enum Reason {
        /** Kubernetes refuses to create the pod, for example because of a quota. */
        PodNotCreated,
        /** No machine can run the pod. */
        PodNotScheduled,
        /** The volume of the pod cannot be created. */
        VolumeNotProvisioned,
        /** The machine cannot prepare the pod, for example because it cannot mount a volume. */
        PodNotStarted,
        /** An image cannot be pulled. */
        ImageNotPulled,
        /** A container cannot be created. */
        ContainerNotCreated,
        /** A container ends and is restarted. */
        ContainerEnds,
        /** A container needed more than its memory limit. */
        OutOfMemory,
        /** The pod has ended, for example because its machine ran out of disk space. */
        PodFailed,
        /** All containers run, but the pod is not ready for an unusually long time. */
        PodNotReady;

        /** Whether the text is one of these reasons. */
        public static boolean isOne(String word) {
            return Arrays.stream(values()).anyMatch(reason -> reason.name().equals(word));
        }
    }
}
