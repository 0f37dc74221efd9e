package io.omnisql.session.cluster;

import io.omnisql.omnipaxos.NodeId;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One run of a member's PostgreSQL, as the primary or a standby, at which a gateway's sessions read. Thread-safe; no method blocks. */
public interface ReadServer {
    /** The member. */
    NodeId node();

    /** The run of the standby; null for the primary. */
    @Nullable
    UUID standby();

    /** False for good when it has stopped, has changed its role, or its member is no longer connected. */
    boolean isCurrent();

    /** Whether reads outside a transaction may go to it now. */
    boolean takesReads();

    /** The server to which a session should move its reads now, because it has less to do; usually null. */
    @Nullable
    ReadServer lessBusy();

    /** No catalog of the standby has changed between this index and any that a read has waited for. It only grows. */
    long catalogVersion();

    /** An index that covers all that this gateway's clients have read at the standby. */
    long readIndexMax();

    /** Whether it is known to show the entries before this index. */
    boolean shows(long index);

    /** The standby has answered a request, which has seen at most the entries before this index. */
    void answered(long decidedIndex);

    /**
     * Waits until it shows what the read requires, and the gateway knows the version of its catalog as of then. Fails if the read should try
     * again, perhaps at another server.
     *
     * @param read its {@code notBefore} must have been decided. It may be from the log before a major upgrade
     */
    CompletionStage<ReadGrant> await(ReadRequest read);
}
