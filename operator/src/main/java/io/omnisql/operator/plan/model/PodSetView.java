package io.omnisql.operator.plan.model;

import java.time.Instant;

/**
 * The observed StatefulSet.
 *
 * @param replicas wanted number of pods
 * @param revision revision of the newest pod template
 * @param settled the StatefulSet controller has processed the newest template, so the revision is reliable
 * @param claimBytes size in the volume claim template
 * @param otherClass the storage class in the volume claim template is not that of the spec
 * @param since when it was created
 */
public record PodSetView(
        int replicas, String revision, boolean settled, long claimBytes, boolean otherClass, Instant since) {}
