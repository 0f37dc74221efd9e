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
import org.jspecify.annotations.Nullable;

/** The data with which a new sharded database begins. */
public record ShardedBootstrapSpec(
        @Required @JsonPropertyDescription("Restores all groups of another sharded database to one restore point.")
        FromBackup fromBackup) {

    /** A restore. Only a restore point is the same moment in all groups, so there is no other target. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value = "size(self.store.location) <= 490",
            message = "store.location has at most 490 characters: the folder of each group is added")
    @ValidationRule(
            value = "self.targetName == oldSelf.targetName",
            message =
                    "targetName cannot be changed, because a group may have reached it: delete the database with its volumes, and create it again")
    public record FromBackup(
            @Required
            @JsonPropertyDescription(
                    "The store in spec.template.backup of the source. Group N is read from its folder group-N.")
            StoreSpec store,

            @Pattern(StoreSpec.SECRET_NAME)
            @JsonPropertyDescription(
                    "Name of a Secret with the private key of encrypted archives, in the key identity.")
            @Nullable
            String identitySecretName,

            @Required
            @Size(max = 63)
            @Pattern(BootstrapSpec.RESTORE_POINT)
            @JsonPropertyDescription("The name that was given to omnisql.create_restore_point.")
            String targetName,

            @Default("[]") @Size(max = 64) @JsonPropertyDescription("Choices for single groups.")
            List<Group> groups) {}

    /** Where one group is read from. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Group(
            @Required @Min(1) @Max(64) @JsonPropertyDescription("Number of the group.")
            int number,

            @Size(max = 500)
            @Pattern(StoreSpec.LOCATION)
            @JsonPropertyDescription(
                    "Its location in the same store, if that is not the folder group-N, as for a former firstGroup.")
            @Nullable
            String location,

            @Pattern("^[0-9a-f][0-9a-f_-]{0,62}$")
            @JsonPropertyDescription("Id of the archive, or its beginning. Needed if the location has several.")
            @Nullable
            String archive,

            @Pattern(BootstrapSpec.BACKUP_NAME)
            @JsonPropertyDescription(
                    "Id or name of the base backup to begin with. If missing: the newest one before the restore point.")
            @Nullable
            String backup) {}

    /** The restore of the cluster of one group. */
    public BootstrapSpec forGroup(int number) {
        Group own = fromBackup.groups.stream()
                .filter(group -> group.number == number)
                .findFirst()
                .orElse(new Group(number, null, null, null));
        StoreSpec store = own.location == null ? fromBackup.store.ofGroup(number) : fromBackup.store.at(own.location);
        return new BootstrapSpec(
                new BootstrapSpec.FromBackup(
                        store,
                        fromBackup.identitySecretName,
                        own.archive,
                        own.backup,
                        null,
                        null,
                        fromBackup.targetName,
                        null),
                null);
    }
}
