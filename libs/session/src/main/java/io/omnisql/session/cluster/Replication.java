package io.omnisql.session.cluster;

import io.omnisql.base.time.ClusterTime;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.jdbc.QueryPool;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.protocol.StartupPacket.CancelKey;
import io.omnisql.session.grace.TermHistory;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as client sessions see it. Thread-safe; no method blocks. Stages complete and listeners run on any thread, also within a
 * protocol step, so callers must only enqueue there.
 */
public interface Replication {
    /** The {@link #catalogVersion} while PostgreSQL may or may not show a decided change. */
    long CATALOG_CHANGING = -1;

    /** Ends the session of a client that asks for a slot that no later leader would have. */
    SqlError LOCAL_SLOT = SqlError.withHint(
            SqlState.FEATURE_NOT_SUPPORTED,
            "terminating connection: a physical replication slot, or one with two_phase, would not survive a change of the leader",
            "Use a temporary slot, or a logical one without two_phase.");

    /** This node. */
    NodeId self();

    /** Whether this node is a read replica, which refuses writes. */
    boolean isReadReplica();

    /** The time by the members' clocks. A node without peers has only its own. */
    default ClusterTime time() {
        return ClusterTime.agreed(Instant.now());
    }

    /**
     * The latest term in this node's log; null if there is none or another node has begun to take over. The term may have ended
     * without this node knowing it: its node then refuses sessions for it.
     */
    @Nullable
    Term term();

    /** This node's PostgreSQL while it is the primary and admits clients; otherwise null. */
    @Nullable
    Primary primary();

    /** This node's PostgreSQL while it is a standby that accepts sessions; otherwise null. Never set together with {@link #primary}. */
    @Nullable
    Standby standby();

    /** Whether this member's standby follows the log but cannot or must not accept sessions for now, so that logins too depend on the primary. */
    boolean isForwarding();

    /** Whether this node is a member that has had no leader with a majority for longer than a failover takes. */
    default boolean lacksLeader() {
        return false;
    }

    /** Whether a primary is about to come. A read replica is never promoted, and one of a standby cluster never has a term. */
    default boolean isFailingOver() {
        return !isReadReplica() && term() == null && !lacksLeader();
    }

    /** The pool of this node's PostgreSQL. Its calls block, and its answers count only while there is a {@link #primary} or a {@link #standby}. */
    QueryPool queries();

    /** Registers a listener that runs after {@link #term}, {@link #primary} or {@link #standby} has changed. */
    void onChange(Runnable listener);

    /**
     * Opens an authenticated connection to a peer for one client session or one cancel request. Call it on the event loop that will
     * serve the connection, and set the handlers as soon as the future completes. The connection closes when the peer is silent.
     */
    Future<NetSocket> connect(NodeId peer);

    /** Waits until this node's own PostgreSQL, primary or standby, shows everything that the request requires. */
    CompletionStage<ReadGrant> awaitRead(ReadRequest request);

    /**
     * The number of log entries whose WAL this node's PostgreSQL has. On the leader it covers every commit that has returned, so it
     * serves as {@code not_before} on other nodes.
     */
    long appliedIndex();

    /** An index that covers all that this node's standby may show. It can be ahead of {@link #appliedIndex}, which follows the replay. */
    default long decidedIndex() {
        return appliedIndex();
    }

    /** While one run of this node's PostgreSQL has the same version, no decided transaction has changed the catalog of any database. */
    long catalogVersion();

    /** Starts to watch this node's log for the outcome of a write. Call it before the write is sent to the primary of this term. */
    WatchedWrite watch(Term term);

    /** What this node's log says about the present term and the one before. Only a node that can lead needs that. */
    default TermHistory terms() {
        return new TermHistory();
    }

    /** How long the members wait for a silent leader; zero for a node that cannot lead. */
    default Duration electionTimeout() {
        return Duration.ZERO;
    }

    /** The members' servers at which this node's sessions read; null unless it is a gateway. */
    default @Nullable ReadServers readServers() {
        return null;
    }

    /** Offers a cancel request whose key this gateway does not know to the other gateways. Completes when they have handled it. */
    default CompletionStage<?> cancelElsewhere(CancelKey key) {
        return CompletableFuture.completedFuture(null);
    }

    /** Completes when a request may use or create replication slots on this node's primary. */
    CompletionStage<Void> prepareSlots();

    /** Writes the primary's logical slots to the WAL. After a {@link Primary#barrier} that follows, later leaders have them. */
    CompletionStage<Void> recordSlots();

    /** Fails with an {@code SqlFailure} if a slot was created since this time that no later leader would have. That slot is dropped. */
    default CompletionStage<Void> refuseLocalSlots(long sinceNanos) {
        return CompletableFuture.completedFuture(null);
    }

    /** Whether the administrator has chosen that unlogged tables and sequences stay so on this node's primary. */
    default boolean allowsUnlogged() {
        return false;
    }

    /** The reason why clients must use another node for good, such as its removal from the cluster; empty when there is none. */
    Optional<SqlError> unavailability();

    /** Why requests have failed on this node's PostgreSQL. */
    FailureCauses failureCauses();
}
