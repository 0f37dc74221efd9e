package io.omnisql.admin.backup;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The state of backups with their list. Each list begins with the oldest. If backups are off, all values are empty.
 *
 * @param archive the name of the cluster's archive in the location
 * @param json the whole answer, with the fields that this release does not know
 */
public record Report(
        boolean enabled,
        String location,
        @JsonSetter(nulls = Nulls.SET) @Nullable String archive,
        @JsonUnwrapped Summary summary,
        List<Period> periods,
        List<Backup> backups,
        List<RestorePoint> restorePoints,
        List<Job> jobs,
        @JacksonInject JsonNode json) {

    /** Every moment of a period can be restored. */
    public record Period(@Nullable Instant from, @Nullable Instant until) {}

    /** A complete base backup, and its last verification. */
    public record Backup(
            String id,
            @JsonSetter(nulls = Nulls.SET) @Nullable String name,
            @Nullable Instant finishedAt,
            long databaseBytes,
            long storedBytes,
            @Nullable Verification verification) {}

    /** The result of a trial restore. */
    public record Verification(boolean ok, @Nullable Instant at) {}

    /** A moment with a name, to which the cluster can be restored. */
    public record RestorePoint(String name, @Nullable Instant createdAt) {}
}
