/**
 * The archive of one cluster: base backups and WAL in PostgreSQL's own formats, compressed with zstd and optionally encrypted with age.
 * All calls block, and have the deadlines of the store.
 */
@org.jspecify.annotations.NullMarked
package io.omnisql.backup.archive;
