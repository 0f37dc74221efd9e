package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.operator.api.OmniSqlClusterSpec.Consensus;
import io.omnisql.operator.api.OmniSqlClusterSpec.Images;
import io.omnisql.operator.api.OmniSqlClusterSpec.Logging;
import io.omnisql.operator.api.OmniSqlClusterSpec.PostgreSql;
import io.omnisql.operator.api.OmniSqlClusterSpec.Resources;
import io.omnisql.operator.api.StorageSpec.Retention;
import org.jspecify.annotations.Nullable;

/** The fields of {@link OmniSqlClusterSpec} that all groups share. In the definition each has the schema that it has there. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = PostgreSql.ONE_IMAGE,
        message = "set either postgresql.version or images.postgres, unless the version is a major one")
@ValidationRule(
        value = "!has(self.postgresql.version) || self.postgresql.version.matches('^(17|18)')",
        message = PostgresVersion.SHARDING_NEEDS)
@ValidationRule(
        value =
                "!('max_prepared_transactions' in self.postgresql.parameters) || self.postgresql.parameters['max_prepared_transactions'] != '0'",
        message = "max_prepared_transactions must not be 0: transactions across groups are prepared")
@ValidationRule(
        value = "size(self.monitoring.queries) == 0",
        message = "monitoring.queries is not available: a query in a group would see only a part of the rows")
@ValidationRule(
        value = "!has(self.backup) || size(self.backup.store.location) <= 490",
        message = "backup.store.location has at most 490 characters: the folder of each group is added")
@ValidationRule(
        value = PostgreSql.NO_CERTIFICATE_RULE,
        message = "postgresql.pgHba of a sharded database cannot have rules with client certificates")
public record GroupTemplate(
        int replicas,
        Images images,
        @Required StorageSpec storage,
        PostgreSql postgresql,
        Consensus consensus,
        Resources resources,
        SchedulingSpec scheduling,
        PodUser podUser,
        MonitoringSpec monitoring,
        Logging logging,
        @Nullable BackupSpec backup,
        @Nullable ServiceAccountSpec serviceAccount,
        @Nullable MetadataSpec podMetadata) {

    /** These fields of a cluster. */
    public static GroupTemplate of(OmniSqlClusterSpec spec) {
        return new GroupTemplate(
                spec.replicas(),
                spec.images(),
                spec.storage(),
                spec.postgresql(),
                spec.consensus(),
                spec.resources(),
                spec.scheduling(),
                spec.podUser(),
                spec.monitoring(),
                spec.logging(),
                spec.backup(),
                spec.serviceAccount(),
                spec.podMetadata());
    }

    /** The fields of one group. Its backups have their own folder, and the volumes of a removed group are deleted with it. */
    public GroupTemplate forGroup(int number, GroupStage stage) {
        var retention = stage == GroupStage.Removed
                ? new Retention(Retention.Policy.Delete, storage.retention().whenScaled())
                : storage.retention();
        return new GroupTemplate(
                replicas,
                images,
                storage.withRetention(retention),
                postgresql,
                consensus,
                resources,
                scheduling,
                podUser,
                monitoring,
                logging,
                backup == null ? null : ofGroup(backup, number),
                serviceAccount,
                podMetadata);
    }

    private static BackupSpec ofGroup(BackupSpec backup, int number) {
        return new BackupSpec(
                backup.store().ofGroup(number),
                backup.schedule(),
                backup.retention(),
                backup.verificationSchedule(),
                backup.encryption());
    }
}
