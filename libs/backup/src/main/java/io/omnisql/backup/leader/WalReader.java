package io.omnisql.backup.leader;

import io.omnisql.backup.archive.WalWriter;
import java.io.IOException;

/** Passes complete and decided WAL records to one writer. Not thread-safe, and its thread must not be interrupted. */
public interface WalReader {
    /** The earliest position at which the writer may begin, in bytes. */
    long start();

    /** Appends the next bytes of the writer's segment, and their marks. Returns false if there are none yet. */
    boolean appendTo(WalWriter writer) throws IOException;

    /** The timeline of the last appended byte. */
    int timeline();
}
