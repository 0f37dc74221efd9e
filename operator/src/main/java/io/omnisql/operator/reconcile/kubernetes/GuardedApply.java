package io.omnisql.operator.reconcile.kubernetes;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Server-side apply that only changes the object that was observed, or creates it if none existed. If another object got the same name
 * since then, the API server rejects the request with a conflict.
 */
public final class GuardedApply {
    /** No object ever has this resource version, so an apply with it can only create an object. */
    private static final String VERSION_OF_NONE = "1";

    private GuardedApply() {}

    /** Applies the wanted object, and returns the stored one. {@code seen} is the existing object with its name, or null if there was none. */
    @CanIgnoreReturnValue
    public static HasMetadata apply(
            KubernetesClient client, HasMetadata wanted, @Nullable HasMetadata seen, String manager) {
        return send(client, wanted, seen, new PatchContext.Builder().withFieldManager(manager));
    }

    /** Throws what {@link #apply} would throw, and stores nothing. */
    static void dryRun(KubernetesClient client, HasMetadata wanted, @Nullable HasMetadata seen, String manager) {
        var copy = client.getKubernetesSerialization().clone(wanted); // The guard is written into the object.
        send(
                client,
                copy,
                seen,
                new PatchContext.Builder().withFieldManager(manager).withDryRun(List.of("All")));
    }

    @CanIgnoreReturnValue
    private static HasMetadata send(
            KubernetesClient client, HasMetadata wanted, @Nullable HasMetadata seen, PatchContext.Builder options) {
        if (wanted instanceof StatefulSet set) {
            PodTemplateCheck.run(client, set);
        }
        var metadata = wanted.getMetadata();
        if (seen == null) {
            metadata.setResourceVersion(VERSION_OF_NONE);
        } else {
            metadata.setUid(seen.getMetadata().getUid());
            if (ConnectionSecret.hasPassword(
                    wanted)) { // The API server then refuses to overwrite a password that has just changed.
                metadata.setResourceVersion(seen.getMetadata().getResourceVersion());
            }
        }
        return client.resource(wanted)
                .patch(options.withPatchType(PatchType.SERVER_SIDE_APPLY)
                        .withForce(true)
                        .build());
    }
}
