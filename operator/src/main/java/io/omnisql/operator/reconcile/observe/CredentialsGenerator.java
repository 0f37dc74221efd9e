package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.AdminTokenSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.secret.PeerSecret;
import io.omnisql.operator.dependent.secret.RouterSecret;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import io.omnisql.operator.reconcile.kubernetes.PasswordSecret;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.security.SecureRandom;
import java.util.Optional;

/** Generates the passwords and tokens of a cluster. Values that already exist in its Secrets are kept. */
public final class CredentialsGenerator {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int LENGTH = 32;

    private final KubernetesClient client;
    private final SecureRandom random = new SecureRandom();

    public CredentialsGenerator(KubernetesClient client) {
        this.client = client;
    }

    Credentials credentialsFor(OmniSqlCluster cluster) {
        var names = Names.of(cluster);
        return new Credentials(
                cluster.getSpec()
                        .ownerSecretName()
                        .flatMap(secret -> provided(cluster, secret))
                        .or(() -> existing(cluster, names.connection(), ConnectionSecret.PASSWORD))
                        .orElseGet(this::randomText),
                existing(cluster, names.adminToken(), AdminTokenSecret.TOKEN).orElseGet(this::randomText),
                existing(cluster, names.peerSecret(), PeerSecret.SECRET).orElseGet(this::randomText));
    }

    /** The stored credentials of a sharded database; missing ones are generated. */
    public DesiredRouters.Credentials credentialsFor(OmniSqlShardedDatabase database) {
        var names = ShardedNames.of(database);
        return new DesiredRouters.Credentials(
                existing(database, names.shared().connection(), ConnectionSecret.PASSWORD)
                        .orElseGet(this::randomText),
                existing(database, names.routers(), RouterSecret.SECRET).orElseGet(this::randomText));
    }

    /** The credentials of a sharded database with the password of an existing cluster that is group 1. Empty while that has none. */
    public Optional<DesiredRouters.Credentials> credentialsFor(OmniSqlShardedDatabase database, OmniSqlCluster first) {
        return existing(first, Names.of(first).connection(), ConnectionSecret.PASSWORD)
                .map(password -> new DesiredRouters.Credentials(
                        password, credentialsFor(database).routerSecret()));
    }

    private Optional<String> provided(OmniSqlCluster cluster, String secret) {
        try {
            return Optional.of(PasswordSecret.read(
                    client, cluster, cluster.getSpec().postgresql().owner(), secret));
        } catch (PasswordSecret.UnusableSecret _) {
            return Optional.empty(); // The password stays. DatabaseRoles reports the cause in the condition RolesReady.
        }
    }

    private Optional<String> existing(HasMetadata cluster, String name, String key) {
        var secret = client.secrets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name);
        return Ownership.own(secret, cluster).flatMap(found -> SecretText.of(found, key));
    }

    /** Generates a random text with about 190 bits. It contains only letters and digits, so it needs no escaping anywhere. */
    private String randomText() {
        var text = new StringBuilder(LENGTH);
        for (int place = 0; place < LENGTH; place++) {
            text.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        return text.toString();
    }
}
