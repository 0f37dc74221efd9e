package io.omnisql.operator.plan.volume;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Plans the size of the volumes. It is independent of {@code NextStep}, because a full disk may be the reason why a step waits. All nodes
 * have the same data, so all volumes get one size. Only the claims record an automatic growth.
 *
 * @param specBytes the size in the spec
 * @param growth null if the volumes do not grow by themselves
 */
public record VolumePlan(long specBytes, @Nullable Growth growth, List<VolumeView> volumes) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    /** The parsed {@code spec.storage.autoGrow}. */
    public record Growth(long limitBytes, int thresholdPercent, int stepPercent) {
        /** The step begins at the measured size, so a measurement from before an expansion leads to no second one. */
        long neededBytes(VolumeView volume) {
            var space = volume.space();
            if (space == null || !space.isUsedTo(thresholdPercent)) {
                return 0;
            }
            long measured = Math.min(volume.capacityBytes(), space.sizeBytes());
            return Math.min(limitBytes, Math.ceilDiv(measured + measured / 100 * stepPercent, GIB) * GIB);
        }
    }

    /** The size that each claim should request now. */
    public long wantedBytes() {
        return growth == null
                ? specBytes
                : volumes.stream().mapToLong(growth::neededBytes).reduce(reachedBytes(), Math::max);
    }

    /**
     * The size for new volumes. It is at least that of the smallest member, whose data they must hold, and at most what Kubernetes has
     * accepted for a member.
     */
    public long templateBytes() {
        long smallest = volumes.stream()
                .filter(VolumeView::ofMember)
                .mapToLong(volume -> Math.min(volume.requestedBytes(), volume.capacityBytes()))
                .min()
                .orElse(0);
        return Math.clamp(reachedBytes(), smallest, largestRequest().orElse(Long.MAX_VALUE));
    }

    /** The volumes whose request must change. Kubernetes lets the request of a failed expansion be lowered, but not to the capacity. */
    public List<VolumeView> due() {
        long wanted = wantedBytes();
        return volumes.stream()
                .filter(volume -> volume.requestedBytes() < wanted
                        || (volume.failure() != null
                                && volume.capacityBytes() < wanted
                                && wanted < volume.requestedBytes()))
                .toList();
    }

    /** A size as a quantity of Kubernetes. */
    public static String quantity(long bytes) {
        if (bytes % GIB == 0) {
            return bytes / GIB + "Gi";
        }
        return bytes % MIB == 0 ? bytes / MIB + "Mi" : Long.toString(bytes);
    }

    private OptionalLong largestRequest() {
        return volumes.stream()
                .filter(VolumeView::ofMember)
                .mapToLong(VolumeView::requestedBytes)
                .max();
    }

    private long reachedBytes() {
        long largest = largestRequest().orElse(0);
        return growth == null ? specBytes : Math.max(specBytes, Math.min(largest, growth.limitBytes()));
    }
}
