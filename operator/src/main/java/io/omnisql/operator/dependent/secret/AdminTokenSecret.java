package io.omnisql.operator.dependent.secret;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.omnisql.operator.dependent.desired.DesiredState;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** The Secret with the token that the operator sends to the admin API of the nodes. Nodes read it from a mounted file. */
public final class AdminTokenSecret {
    /** Key of the token. */
    public static final String TOKEN = "token";

    private AdminTokenSecret() {}

    /** The wanted Secret. */
    public static Secret desired(DesiredState desired) {
        return new SecretBuilder()
                .withMetadata(desired.owned(desired.names().adminToken()))
                .withType("Opaque")
                .withData(Map.of(TOKEN, encoded(desired.credentials().adminToken())))
                .build();
    }

    /** Text as the value of a Secret: Base64 of its UTF-8. */
    public static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
