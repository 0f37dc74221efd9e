package io.omnisql.postgres.server;

import io.omnisql.base.settings.PostgresVersion;

/**
 * The details of PostgreSQL on which the node relies and which differ between major versions.
 *
 * @param walPageMagic {@code XLOG_PAGE_MAGIC} in {@code xlog_internal.h}
 * @param walOverwriteFlag {@code XLP_FIRST_IS_OVERWRITE_CONTRECORD} in {@code xlog_internal.h}
 * @param statisticsItemBytes the size of {@code xl_xact_stats_item} in {@code xact.h}
 * @param locksPerTransaction the default of {@code max_locks_per_transaction}
 * @param needsLogicalWal whether clients could create logical slots at {@code wal_level = replica}, where the node would not keep them
 *     through a failover
 * @param pipelineOpensBlock whether a message after an Execute opens an implicit transaction block, so that a FunctionCall does not commit
 */
public record Internals(
        int walPageMagic,
        int walOverwriteFlag,
        int statisticsItemBytes,
        ControlLayout control,
        int locksPerTransaction,
        boolean needsLogicalWal,
        boolean pipelineOpensBlock) {
    private static final Internals V17 =
            new Internals(0xD116, 0x8, 12, new ControlLayout(1700, 64, 112, 136, 180, 252, 288), 64, false, false);
    private static final Internals V18 =
            new Internals(0xD118, 0x8, 16, new ControlLayout(1800, 64, 112, 136, 180, 252, 292), 64, false, true);
    private static final Internals V19 =
            new Internals(0xD122, 0x4, 16, new ControlLayout(1905, 72, 120, 144, 188, 268, 308), 128, true, true);

    /** {@code PG_CONTROL_VERSION}, and the offsets of fields of {@code ControlFileData} in {@code pg_control.h}, by their names there. */
    public record ControlLayout(
            int version,
            int nextXid,
            int oldestCommitTsXid,
            int minRecoveryPoint,
            int maxConnections,
            int dataChecksumVersion,
            int crc) {}

    /** The details of this version. */
    public static Internals of(PostgresVersion version) {
        return switch (version) {
            case V17 -> V17;
            case V18 -> V18;
            case V19 -> V19;
        };
    }
}
