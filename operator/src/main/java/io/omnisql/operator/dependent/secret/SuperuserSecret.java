package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * The Secret with the generated password of the superuser. It exists only if the spec asks for a superuser and names no Secret. A person
 * may change the password in it, as in the {@link ConnectionSecret}.
 */
public final class SuperuserSecret {
    /** Name of the superuser. */
    public static final String ROLE = "postgres";

    private SuperuserSecret() {}

    /** The wanted Secret; empty if the cluster needs none. */
    public static Optional<Secret> desired(DesiredState desired) {
        var superuser = desired.spec().superuser();
        if (!superuser.enabled() || superuser.passwordSecretName() != null) {
            return Optional.empty();
        }
        String password = HexFormat.of().formatHex(desired.credentials().derived("superuser-password"));
        return Optional.of(new SecretBuilder()
                .withMetadata(desired.owned(desired.names().superuser()))
                .withType("Opaque")
                .withData(Map.of(
                        "username",
                        AdminTokenSecret.encoded(ROLE),
                        ConnectionSecret.PASSWORD,
                        AdminTokenSecret.encoded(password)))
                .build());
    }
}
