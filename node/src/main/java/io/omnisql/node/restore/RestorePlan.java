package io.omnisql.node.restore;

import io.omnisql.backup.archive.BaseBackup;
import io.omnisql.backup.archive.WalPosition;
import java.util.Map;
import java.util.Optional;

/**
 * What a restore reads: a base backup, and the WAL from its start to {@code end}.
 *
 * @param search empty if the restore ends at {@code end}; otherwise PostgreSQL's setting for a target that it must find before
 */
record RestorePlan(BaseBackup backup, WalPosition end, Optional<Search> search) {
    /**
     * A target whose position only PostgreSQL can tell.
     *
     * @param settings PostgreSQL's {@code recovery_target…}
     * @param ifMissing why the restore fails if the WAL ends first; empty if the end of the WAL is as good as the target
     */
    record Search(Map<String, String> settings, Optional<String> ifMissing) {}

    /** A restore that ends exactly at a position. */
    static RestorePlan until(BaseBackup backup, WalPosition end) {
        return new RestorePlan(backup, end, Optional.empty());
    }
}
