package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.SettingsText;
import java.util.List;
import java.util.Map;

/** The Secret with which routers log in to the groups, as any role. Routers and nodes read it at their start. */
public final class RouterSecret {
    /** Key of the secret. */
    public static final String SECRET = "secret";

    /** Annotation with the digest of the secret, so that pods are replaced after a change. */
    public static final String DIGEST = "omnisql.io/router-secret";

    private RouterSecret() {}

    /** The wanted Secret. */
    public static Secret desired(DesiredRouters desired) {
        var metadata = desired.owned(desired.names().routers());
        if (desired.spec().firstGroup()
                != null) { // That cluster outlasts the database, and its pods cannot start without the Secret.
            metadata.setOwnerReferences(List.of());
        }
        return new SecretBuilder()
                .withMetadata(metadata)
                .withType("Opaque")
                .withData(Map.of(
                        SECRET, AdminTokenSecret.encoded(desired.credentials().routerSecret())))
                .build();
    }

    /** The secret is random, so its digest reveals nothing. */
    public static String digest(DesiredRouters desired) {
        return SettingsText.digest(Map.of(SECRET, desired.credentials().routerSecret()));
    }
}
