package io.omnisql.session.cluster;

import io.omnisql.postgres.server.CrashReport;

/** Why a request has failed on this node's PostgreSQL, where its backend cannot say so. Thread-safe; no method blocks. */
public interface FailureCauses {
    /** What PostgreSQL has logged about a crash since its last start. */
    CrashReport crashReport();

    /** Whether the node has cancelled the statement of this backend for lack of disk space. True once for each cancellation. */
    boolean takeCancellation(int processId);
}
