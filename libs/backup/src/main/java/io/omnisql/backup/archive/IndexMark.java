package io.omnisql.backup.archive;

/** The first {@code index} entries of the log, and no fewer, contain the complete WAL records up to {@code end}, in bytes. */
public record IndexMark(long index, long end) {}
