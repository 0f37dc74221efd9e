package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decodes values of Secrets as text. */
public final class SecretText {
    private SecretText() {}

    /** The value of this key; empty if there is none. */
    public static Optional<String> of(@Nullable Secret secret, String key) {
        return Optional.ofNullable(secret)
                .map(Secret::getData)
                .map(data -> data.get(key))
                .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
    }

    /** A sentence for users if the Secret is null, or has a value for no key of one of the lists. */
    public static Optional<String> lack(String name, @Nullable Secret secret, List<List<String>> keys) {
        if (secret == null) {
            return Optional.of("the Secret %s does not exist".formatted(name));
        }
        return keys.stream()
                .filter(choices -> choices.stream()
                        .allMatch(key -> of(secret, key).orElse("").isBlank()))
                .findFirst()
                .map(choices -> "the Secret %s lacks the key %s".formatted(name, String.join(" or ", choices)));
    }
}
