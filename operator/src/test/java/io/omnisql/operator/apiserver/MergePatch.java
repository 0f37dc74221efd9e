package io.omnisql.operator.apiserver;

import io.fabric8.kubernetes.client.dsl.EditReplacePatchable;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;

/** Changes an object that the operator or the kubelet may change at the same time. An edit would fail with a conflict. */
final class MergePatch {
    private MergePatch() {}

    static void apply(EditReplacePatchable<?> object, String json) {
        var _ = object.patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }
}
