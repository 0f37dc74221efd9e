package io.omnisql.backup.archive;

import java.time.Instant;

/**
 * The content of {@code archive.json}.
 *
 * @param version of the layout
 * @param id the name of the archive's folder; no two histories of WAL have the same
 * @param systemId PostgreSQL's system identifier, in decimal
 * @param postgresVersion the major version
 */
public record ArchiveInfo(
        int version, String id, String clusterName, String systemId, int postgresVersion, Instant createdAt) {
    /** The only layout that this release reads and writes. */
    public static final int VERSION = 1;
}
