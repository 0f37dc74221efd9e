package io.omnisql.operator.dependent.node;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.omnisql.operator.api.BackupSpec;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.StoreSpec;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Role;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the pod of a member needs for one store: the node's settings, and the Secrets as files. The settings are variables of the pod and
 * not in the ConfigMap, so a container that restarts during a rollout never gets the path of a Secret that its pod lacks.
 *
 * @param purpose {@code backup} or {@code restore}, as in the names of the node's settings
 * @param more the other settings of this purpose, by the end of their variable's name
 */
public record StoreAccess(
        String purpose, StoreSpec store, @Nullable String identitySecret, Map<String, String> more) {
    private static final String BACKUP = "backup";
    private static final String RESTORE = "restore";
    private static final String FOLDER = "/etc/omnisql-secrets/";

    /**
     * The stores of nodes of this role. Read replicas have none: they never lead or bootstrap. The restore stays after the bootstrap, so that
     * no pod is replaced then. Only a node that bootstraps reads it, and {@link NodeConfigMap} ends that for good.
     */
    public static List<StoreAccess> of(DesiredState desired, Role role) {
        var spec = desired.spec();
        return role == Role.READER
                ? List.of()
                : Stream.concat(
                                Stream.ofNullable(spec.backup()).map(StoreAccess::ofBackup),
                                spec.fromBackup().stream()
                                        .map(restore -> ofRestore(
                                                restore, spec.superuser().enabled())))
                        .toList();
    }

    private static StoreAccess ofBackup(BackupSpec backup) {
        var encryption = backup.encryption();
        var settings = new TreeMap<>(Map.of("SCHEDULE", backup.schedule(), "RETENTION", backup.retention()));
        putIfSet(settings, "VERIFICATION_SCHEDULE", backup.verificationSchedule());
        putIfSet(settings, "AGE_RECIPIENTS", encryption == null ? null : String.join(",", encryption.recipients()));
        return new StoreAccess(
                BACKUP, backup.store(), encryption == null ? null : encryption.identitySecretName(), settings);
    }

    private static StoreAccess ofRestore(BootstrapSpec.FromBackup restore, boolean hasSuperuser) {
        var settings = new TreeMap<String, String>();
        putIfSet(settings, "ARCHIVE", restore.archive());
        putIfSet(settings, "BACKUP", restore.backup());
        putIfSet(settings, "TARGET_TIME", restore.targetTimeInIsoForm());
        putIfSet(settings, "TARGET_INDEX", restore.targetIndex());
        putIfSet(settings, "TARGET_NAME", restore.targetName());
        if (restore.standby() != null) { // The promotion is a request to the node, so that it replaces no pod.
            settings.put("STANDBY", "true");
            putIfSet(settings, "DELAY", restore.standby().delay());
            putIfSet(settings, "SUPERUSER", hasSuperuser ? "true" : null);
        }
        return new StoreAccess(RESTORE, restore.store(), restore.identitySecretName(), settings);
    }

    private static void putIfSet(Map<String, String> settings, String name, @Nullable Object value) {
        if (value != null) {
            settings.put(name, value.toString());
        }
    }

    /** Whether a restore reads from this store. */
    public boolean isRestore() {
        return purpose.equals(RESTORE);
    }

    List<EnvVar> environment() {
        var settings = new TreeMap<>(more);
        settings.put("LOCATION", store.location());
        putIfSet(settings, "ENDPOINT", store.endpoint());
        putIfSet(settings, "REGION", store.region());
        if (store.workloadIdentity()) {
            settings.put("WORKLOAD_IDENTITY", "true");
        }
        if (store.credentialsSecretName() != null) {
            settings.put("CREDENTIALS_FILE", FOLDER + credentialsVolume());
        }
        if (store.authoritySecretName() != null) {
            settings.put("AUTHORITY_FILE", FOLDER + authorityVolume() + "/" + StoreSpec.AUTHORITIES);
        }
        if (identitySecret != null) {
            settings.put("AGE_IDENTITY_FILE", FOLDER + identityVolume() + "/" + BackupSpec.IDENTITY);
        }
        String prefix = "OMNISQL_" + purpose.toUpperCase(Locale.ROOT) + "_";
        return settings.entrySet().stream()
                .map(setting -> NodeContainer.env(prefix + setting.getKey(), setting.getValue()))
                .toList();
    }

    private String credentialsVolume() {
        return purpose + "-credentials";
    }

    private String identityVolume() {
        return purpose + "-identity";
    }

    private String authorityVolume() {
        return purpose + "-authority";
    }

    List<Volume> volumes() {
        return Stream.of(
                        Optional.ofNullable(store.credentialsSecretName())
                                .map(secret -> volume(credentialsVolume(), secret)),
                        Optional.ofNullable(identitySecret).map(secret -> volume(identityVolume(), secret)),
                        Optional.ofNullable(store.authoritySecretName()).map(this::authorities))
                .flatMap(Optional::stream)
                .toList();
    }

    /** The Secret may also hold the store's private key, which the pod must not get. */
    private Volume authorities(String secret) {
        return new VolumeBuilder(volume(authorityVolume(), secret))
                .editSecret()
                .addNewItem()
                .withKey(StoreSpec.AUTHORITIES)
                .withPath(StoreSpec.AUTHORITIES)
                .endItem()
                .endSecret()
                .build();
    }

    /** The Secrets of a restore are optional, because a user may delete them afterwards. */
    private Volume volume(String name, String secret) {
        return new VolumeBuilder()
                .withName(name)
                .withNewSecret()
                .withSecretName(secret)
                .withDefaultMode(0440)
                .withOptional(isRestore() ? true : null)
                .endSecret()
                .build();
    }

    List<VolumeMount> mounts() {
        return volumes().stream()
                .map(volume -> PostgresContainer.readOnly(volume.getName(), FOLDER + volume.getName()))
                .toList();
    }

    /** Azure gives an identity only to pods with this label. */
    Map<String, String> podLabels() {
        return store.workloadIdentity() && store.provider() == StoreSpec.Provider.AZURE
                ? Map.of("azure.workload.identity/use", "true")
                : Map.of();
    }
}
