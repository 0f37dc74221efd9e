package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.dependent.secret.ConnectionSecret;

/** Reads the password of a role from a user's Secret. */
public final class PasswordSecret {
    private static final String USERNAME = "username";

    private PasswordSecret() {}

    /** A Secret that cannot be used. The message names it and contains no value of it. */
    public static final class UnusableSecret extends Exception {
        private static final long serialVersionUID = 1L;

        private UnusableSecret(String message) {
            super(message);
        }
    }

    /** The password of the role in the Secret with this name. */
    public static String read(KubernetesClient client, OmniSqlCluster cluster, String role, String name)
            throws UnusableSecret {
        if (role.equals(cluster.getSpec().postgresql().owner()) && isCreatedGroup(cluster)) {
            throw new UnusableSecret(
                    "a group takes this password from its sharded database, not from the Secret " + name);
        }
        var secret = client.secrets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name)
                .get();
        if (secret == null) {
            throw new UnusableSecret("the Secret %s does not exist".formatted(name));
        }
        if (SecretText.of(secret, USERNAME).filter(user -> !user.equals(role)).isPresent()) {
            throw new UnusableSecret("the Secret %s has another username".formatted(name));
        }
        return usable(name, SecretText.of(secret, ConnectionSecret.PASSWORD).orElse(""));
    }

    private static boolean isCreatedGroup(OmniSqlCluster cluster) {
        return cluster.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals(HasMetadata.getKind(OmniSqlShardedDatabase.class)));
    }

    /** Returns the password, unless it is empty or has a control character, which most clients cannot send. That is usually a line end. */
    public static String usable(String secret, String password) throws UnusableSecret {
        if (password.isEmpty()) {
            throw new UnusableSecret("the Secret %s has no password".formatted(secret));
        }
        if (password.chars().anyMatch(Character::isISOControl)) {
            throw new UnusableSecret(
                    "the password in the Secret %s contains a line end or another control character".formatted(secret));
        }
        return password;
    }
}
