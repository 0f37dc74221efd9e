package io.omnisql.node.replication.damage;

import io.omnisql.node.replication.decided.WalCursor;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.node.replication.primary.RunningPrimary;
import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the checks need to know about their node. Any thread may ask, and no method blocks. */
public interface CheckedNode {
    /** Identifies the current run of the standby or the primary; null while PostgreSQL's files may not match the applied log. */
    @Nullable
    Object run();

    /** Identifies a rewind while it waits for its source: the data are shut down cleanly and still unchanged. Otherwise null. */
    @Nullable
    Object waitingRewind();

    /** Reads the decided WAL from this position on. */
    WalCursor readWal(long position);

    /** The primary, if this node runs it. */
    @Nullable
    RunningPrimary primary();

    /** What is recorded about the data. */
    Copy copy();

    /** How far the log is decided and applied. */
    WalProgress progress();

    /** The members, except for this node. */
    List<NodeId> otherMembers();

    /** Whether this node votes. */
    boolean isMember();
}
