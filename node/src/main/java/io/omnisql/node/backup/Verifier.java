package io.omnisql.node.backup;

import io.omnisql.backup.archive.Archive;
import io.omnisql.backup.archive.BaseBackup;
import java.io.IOException;

/** Proves that a base backup can be restored. */
@FunctionalInterface
public interface Verifier {
    /**
     * Restores the backup with its WAL into a scratch folder, checks it and deletes it. Blocks; an interrupt cancels it.
     *
     * @return one sentence on what was checked
     * @throws IOException with the reason, if the backup is not proven
     */
    String verify(Archive archive, BaseBackup backup, JobProgress progress) throws IOException;
}
