package io.omnisql.operator.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The data with which a new cluster begins. */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(value = "has(self.fromBackup) != has(self.fromImport)", message = "set either fromBackup or fromImport")
public record BootstrapSpec(
        @JsonPropertyDescription("Restores a backup of another cluster. Volumes that have data are never overwritten.")
        @Nullable
        FromBackup fromBackup,

        @JsonPropertyDescription("Copies databases of an existing PostgreSQL, once, as the first role.") @Nullable
        FromImport fromImport) {
    /** The pattern of the id or name of a base backup. */
    static final String BACKUP_NAME = "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$";

    /** The pattern of the name of a restore point. */
    static final String RESTORE_POINT = "^[A-Za-z0-9_]([A-Za-z0-9 ._:-]{0,61}[A-Za-z0-9_])?$";

    /** A restore. Without a target it goes to the end of the archive. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value =
                    "[has(self.targetTime), has(self.targetIndex), has(self.targetName)].filter(given, given).size() <= 1",
            message = "set at most one of targetTime, targetIndex and targetName")
    @ValidationRule(
            value = "!has(self.targetIndex) || !has(self.archive) || self.archive != 'latest'",
            message = "targetIndex needs the id of an archive, not latest: indexes begin again in each archive")
    @ValidationRule(
            value = "!has(self.standby) || !(has(self.targetTime) || has(self.targetIndex) || has(self.targetName))",
            message = "a standby cluster follows the whole archive, so set no target")
    @ValidationRule(
            value = "has(self.standby) == has(oldSelf.standby)",
            message = "standby cannot be added or removed: set standby.promote, or create another cluster")
    public record FromBackup(
            @Required @JsonPropertyDescription("The store in spec.backup of the origin.")
            StoreSpec store,

            @Pattern(StoreSpec.SECRET_NAME)
            @JsonPropertyDescription(
                    "Name of a Secret with the private key of an encrypted archive, in the key identity.")
            @Nullable
            String identitySecretName,

            @Pattern("^(latest|[0-9a-f][0-9a-f_-]{0,62})$")
            @JsonPropertyDescription(
                    "Id of the archive, or its beginning, which is status.clusterUid of the origin. Or latest: the newest archive with a base backup for the target. Needed if the location has several archives.")
            @Nullable
            String archive,

            @Pattern(BACKUP_NAME)
            @JsonPropertyDescription(
                    "Id or name of the base backup to begin with. If missing: the newest one before the target.")
            @Nullable
            String backup,

            @Size(max = 40)
            @ValidationRule(
                    value = TargetTime.RULE,
                    message = "targetTime must be a time with an offset, such as 2030-01-31T12:00:00Z")
            @JsonPropertyDescription(
                    "Keeps the transactions that committed until this time, such as 2030-01-31T12:00:00Z, 2030-01-31 13:00:00+01 or Thu Jan 31 12:00:00 UTC 2030.")
            @Nullable
            String targetTime,

            @Min(1) @JsonPropertyDescription("Keeps the writes up to this index of the origin's log.") @Nullable
            Long targetIndex,

            @Pattern(RESTORE_POINT) @JsonPropertyDescription("Keeps what happened before this restore point.") @Nullable
            String targetName,

            @JsonPropertyDescription(
                    "Makes a standby cluster: one pod keeps following the archive and answers reads, until the promotion.")
            @Nullable
            Standby standby) {
        /** The time in the one form that nodes of every release accept. */
        public @Nullable String targetTimeInIsoForm() {
            return targetTime == null ? null : TargetTime.inIsoForm(targetTime);
        }
    }

    /** A restore that lasts until its promotion. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(value = "self.promote || !self.force", message = "force needs promote")
    @ValidationRule(
            value = "(self.promote || !oldSelf.promote) && (self.force || !oldSelf.force)",
            message = "a promotion cannot be taken back")
    public record Standby(
            @Size(max = 6)
            @ValidationRule(
                    value = "self.matches('^[0-9]{1,5}[smh]$') && duration(self) <= duration('576h')",
                    message = "delay must be a period such as 90s, 30m or 48h, and at most 576h")
            @JsonPropertyDescription("A commit is replayed only when it is this old, such as 30m or 48h.")
            @Nullable
            String delay,

            @Default("false")
            @JsonPropertyDescription("Replays the rest of the archive and takes writes. Stop the source cluster first.")
            boolean promote,

            @Default("false")
            @JsonPropertyDescription(
                    "Lets the promotion give up the WAL that it cannot read, after a gap or in a lost store.")
            boolean force) {
        /** Present if the cluster begins as a standby cluster. */
        public static Optional<Standby> of(OmniSqlClusterSpec spec) {
            return spec.fromBackup().map(FromBackup::standby);
        }
    }

    /** An import with pg_dump. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value = "!has(self.databases) || self.database == 'omnisql'",
            message = "set either database or databases")
    @ValidationRule(
            value = "!has(self.databases) || self.databases.size() == 1 || !('*' in self.databases)",
            message = "* must be the only entry of databases")
    public record FromImport(
            @Required
            @Pattern(StoreSpec.SECRET_NAME)
            @JsonPropertyDescription(
                    "Name of a Secret with the URI or connection string of the source in the key uri. All its keys are files in /etc/omnisql-secrets/source.")
            String sourceSecretName,

            @Default("omnisql")
            @Size(max = 63)
            @JsonPropertyDescription("The database that gets the data: omnisql, or one in spec.databases.")
            String database,

            @Pattern(StoreSpec.SECRET_NAME)
            @JsonPropertyDescription(
                    "With tls.clientAuth Required: name of a Secret with a client certificate in tls.crt and tls.key.")
            @Nullable
            String clientCertificateSecretName,

            @Default("86400")
            @Min(60)
            @Max(2_592_000)
            @JsonPropertyDescription("The import fails if its attempts together take longer.")
            long deadlineSeconds,

            @Size(min = 1, max = 100)
            @JsonPropertyDescription(
                    "Databases to copy under their own names, instead of that of the URI. * means all except postgres and templates.")
            @Nullable
            List<String> databases,

            @JsonPropertyDescription("Whether text may sort in another order than at the source.") @Nullable
            Boolean allowOtherCollation,

            @JsonPropertyDescription("No effect: every import keeps roles, owners and privileges.") @Nullable
            Boolean roles,

            @JsonPropertyDescription("No effect: different row counts are always an error.") @Nullable
            Boolean requireEqualCounts) {}
}
