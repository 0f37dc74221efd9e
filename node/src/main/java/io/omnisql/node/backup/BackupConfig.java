package io.omnisql.node.backup;

import io.smallrye.config.WithDefault;
import java.util.List;
import java.util.Optional;

/** The settings {@code omnisql.backup.*}. A location turns backups on. */
public interface BackupConfig extends StoreConfig {
    /** When base backups are taken: an interval, five cron fields in UTC, or {@code off}. */
    @WithDefault("24h")
    String schedule();

    /** The period in which every moment stays restorable. */
    @WithDefault("7d")
    String retention();

    /** The age public keys for which the archive is encrypted. */
    Optional<List<String>> ageRecipients();

    /** When the newest base backup is restored on trial, in the form of {@link #schedule}. */
    @WithDefault("off")
    String verificationSchedule();
}
