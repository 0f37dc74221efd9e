package io.omnisql.backup.archive;

import java.time.Instant;

/** A named position in the WAL, from {@code pg_create_restore_point}. */
public record RestorePoint(String name, WalPosition lsn, Instant createdAt) {}
