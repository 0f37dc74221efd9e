package io.omnisql.operator.plan.members;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The wanted and the observed state of fencing. Each member's pod has an init container that waits while the pod is fenced.
 *
 * @param wanted ordinal of the pod that the spec fences; null if there is none
 * @param applied name of the pod that the members' ConfigMap fences; null if there is none
 * @param waiting names of the pods in which this container runs
 * @param passed names of the pods in which this container no longer prevents the start of the node
 */
public record FenceView(@Nullable Integer wanted, @Nullable String applied, Set<String> waiting, Set<String> passed) {
    /** No pod is fenced. */
    public static final FenceView NONE = new FenceView(null, null, Set.of(), Set.of());
}
