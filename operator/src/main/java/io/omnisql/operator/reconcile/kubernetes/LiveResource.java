package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import java.util.Optional;

/**
 * Reads the resource of a reconciliation from the API server. Its status records what must happen only once, such as an import or a
 * recovery, and the controller's cache can still lack the status that the previous reconciliation wrote.
 */
public final class LiveResource {
    private LiveResource() {}

    /** The current state of the cached resource. Empty if it is being deleted, is gone, or was replaced: an event for that follows. */
    public static <T extends HasMetadata> Optional<T> of(T cached, Context<T> context) {
        String uid = cached.getMetadata().getUid();
        return Optional.ofNullable(context.getClient().resource(cached).get())
                .filter(live -> live.getMetadata().getUid().equals(uid) && !live.isMarkedForDeletion());
    }
}
