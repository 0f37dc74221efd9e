package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.operator.api.BackupSpec;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.StoreSpec;
import io.omnisql.operator.plan.backup.BackupReport;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.util.List;
import java.util.Optional;

/** Checks the Secrets of {@code spec.backup}, and asks the leader for the state of backups. */
public final class BackupObserver {
    private final KubernetesClient client;
    private final NodeAdminClient admin;

    public BackupObserver(KubernetesClient client, NodeAdminClient admin) {
        this.client = client;
        this.admin = admin;
    }

    /** Sends no request if the spec asks for no backups. */
    public BackupReport observe(OmniSqlCluster cluster, Observation observation) {
        var spec = cluster.getSpec().backup();
        if (spec == null) {
            return new BackupReport.Unknown("the spec asks for no backups");
        }
        var unusable = secretProblem(cluster, spec);
        if (unusable.isPresent()) {
            return new BackupReport.SecretUnusable(
                    unusable.get() + ". Until that is corrected, the operator does not update the members' pods");
        }
        var leader = observation.leader();
        try {
            return leader.isPresent()
                    ? admin.backupSummary(leader.get())
                    : new BackupReport.Unknown("the cluster has no leader");
        } catch (NodeRefusal refusal) {
            boolean rollsOut = observation.view().pods().stream().anyMatch(observation.view()::isOutdated);
            return new BackupReport.Unknown(
                    rollsOut ? "the pods are being replaced" : String.valueOf(refusal.getMessage()));
        }
    }

    private Optional<String> secretProblem(OmniSqlCluster cluster, BackupSpec spec) {
        var store = spec.store();
        return Optional.ofNullable(store.credentialsSecretName())
                .flatMap(name -> lack(cluster, name, neededKeys(store)))
                .or(() -> Optional.ofNullable(store.authoritySecretName())
                        .flatMap(name -> lack(cluster, name, List.of(List.of(StoreSpec.AUTHORITIES)))))
                .or(() -> Optional.ofNullable(spec.encryption())
                        .map(BackupSpec.Encryption::identitySecretName)
                        .flatMap(name -> lack(cluster, name, List.of(List.of(BackupSpec.IDENTITY)))));
    }

    /** A node starts only if its credentials have one key of each list. */
    private static List<List<String>> neededKeys(StoreSpec store) {
        var account = List.of("AZURE_STORAGE_ACCOUNT");
        if (store.workloadIdentity()) {
            return store.provider() == StoreSpec.Provider.AZURE && store.endpoint() == null
                    ? List.of(account)
                    : List.of();
        }
        return switch (store.provider()) {
            case S3 -> List.of(List.of("AWS_ACCESS_KEY_ID"), List.of("AWS_SECRET_ACCESS_KEY"));
            case GOOGLE -> List.of(List.of("GOOGLE_SERVICE_ACCOUNT_KEY"));
            case AZURE -> List.of(account, List.of("AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN"));
        };
    }

    private Optional<String> lack(OmniSqlCluster cluster, String name, List<List<String>> keys) {
        var secret = client.secrets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name)
                .get();
        return SecretText.lack(name, secret, keys);
    }
}
