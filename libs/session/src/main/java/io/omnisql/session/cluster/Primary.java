package io.omnisql.session.cluster;

import io.omnisql.base.settings.PostgresVersion;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * This node's PostgreSQL during one {@link Term}. A commit returns when its WAL is decided, with the exceptions that {@link #mayAnswer}
 * and {@link #barrier} cover. Thread-safe; no method blocks. When the term ends, all waiting stages fail.
 */
public interface Primary {
    /** The term of this primary. */
    Term term();

    /** Its major version. */
    PostgresVersion version();

    /** Whether its data had a tablespace at its start, which only an earlier release can have created. */
    boolean hasTablespaces();

    /** PostgreSQL's private socket. It trusts the role that a connection names. */
    UnixDomainSocketAddress socketAddress();

    /**
     * Whether the bytes that were read from sessions of this primary so far may go to their clients. Ask after the read and before
     * the write. False after the term has ended, and after PostgreSQL has cut the wait of a commit short and so has made it visible
     * before it was decided. The bytes may then leave after a {@link #barrier}. Costs two system calls.
     */
    boolean mayAnswer();

    /** A request begins whose answer will need the lease. A renewal that is due then runs beside the request. */
    void keepLease();

    /** Whether no later term has opened, so that the answers that were read so far are not stale. Ask after the read. */
    boolean holdsLease();

    /** Completes when a quorum has confirmed that no later term had opened at the call. Fails after the timeout. */
    CompletionStage<Void> awaitLease(Duration timeout);

    /** Completes when all WAL that was written before the call is decided. Concurrent callers share one flush. */
    CompletionStage<Void> barrier();

    /** A {@link #barrier} after which no later primary assigns a transaction id that was assigned before the call. It uses up one id. */
    CompletionStage<Void> barrierWithIds();

    /** A {@link #barrier} that also logs that this backend has lost its locks, for the {@link Replication#terms} of all nodes. */
    CompletionStage<Void> barrierWithDrop(int processId);

    /** How far this primary's WAL is decided, also within a record. It changes only while a majority answers. */
    long decidedPosition();

    /**
     * Completes when the log and the standbys are close to the primary; usually it is complete already. A session that streams COPY
     * data waits for it, so that the commits of other sessions do not queue behind its WAL.
     */
    CompletionStage<Void> awaitCapacity();

    /** Slows down large writes while the WAL is beyond this position, so that the archive keeps up. {@link Long#MAX_VALUE} lifts that. */
    void throttleBeyond(long position);
}
