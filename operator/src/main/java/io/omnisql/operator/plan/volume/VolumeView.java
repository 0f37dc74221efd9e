package io.omnisql.operator.plan.volume;

import io.omnisql.operator.plan.model.DiskSpace;
import org.jspecify.annotations.Nullable;

/**
 * A bound volume of a member or read replica.
 *
 * @param name name of its claim
 * @param capacityBytes the size that the provider has confirmed
 * @param failure why the provider cannot expand it; null if it reports no failure
 * @param space null if its node has not reported it
 */
public record VolumeView(
        String name,
        boolean ofMember,
        long requestedBytes,
        long capacityBytes,
        @Nullable String failure,
        @Nullable DiskSpace space) {
    boolean isUsedTo(int percent) {
        return space != null && space.isUsedTo(percent);
    }

    boolean isFull() {
        return space != null && space.isFull();
    }
}
