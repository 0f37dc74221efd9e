package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.Map;
import java.util.Optional;

/**
 * The secret by which unencrypted nodes authenticate each other. Encrypted nodes use their certificates instead and have no such
 * Secret.
 */
public final class PeerSecret {
    /** Key of the secret. */
    public static final String SECRET = "secret";

    /** Directory where the secret is mounted. */
    public static final String FOLDER = "/etc/omnisql-secrets/peers";

    private PeerSecret() {}

    /** The wanted Secret; empty if the cluster needs none. */
    public static Optional<Secret> desired(DesiredState desired) {
        return desired.encrypted()
                ? Optional.empty()
                : Optional.of(new SecretBuilder()
                        .withMetadata(desired.owned(desired.names().peerSecret()))
                        .withType("Opaque")
                        .withData(Map.of(
                                SECRET,
                                AdminTokenSecret.encoded(desired.credentials().peerSecret())))
                        .build());
    }
}
