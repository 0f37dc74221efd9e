package io.omnisql.node.restore;

import io.omnisql.node.backup.StoreConfig;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** The backup with which a new cluster begins. Without a target the restore goes to the end of the archive. */
public interface RestoreConfig extends StoreConfig {
    /** The id of the archive, its beginning, or {@code latest}. Needed only if the location has several archives. */
    Optional<String> archive();

    /** The id or name of the base backup; by default the newest one before the target. */
    Optional<String> backup();

    /** Keeps the transactions that committed until this time, which must have a time zone. */
    Optional<String> targetTime();

    /** Keeps the writes up to this index of the origin's log. */
    OptionalLong targetIndex();

    /** Keeps what happened before this restore point. */
    Optional<String> targetName();

    /** Keeps following the archive, and answers reads, until a promotion. */
    @WithDefault("false")
    boolean standby();

    /** A standby cluster replays a commit only when it is this old. */
    Optional<Duration> delay();

    /** Whether the source's superusers can log in at a standby cluster. */
    @WithDefault("false")
    boolean superuser();
}
