package io.omnisql.node.replication.role;

import io.omnisql.node.replication.decided.LogEntry;
import io.omnisql.node.replication.decided.WalProgress;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Status;
import io.omnisql.session.cluster.Term;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The consensus log as {@link RoleMachine} uses it. No method blocks. */
public interface Consensus {
    /** The state of the protocol. */
    Status status();

    /** The stages of the decided log. */
    WalProgress progress();

    /** Appends an entry if this node leads under this ballot. If it is refused or lost, {@link #refusals} or the ballot changes. */
    void append(Ballot ballot, LogEntry entry);

    /** Number of entries that were refused while their ballot was still the promised one. */
    long refusals();

    /** The number of entries that a snapshot must cover because the peers have trimmed them; 0 if none was requested. */
    long snapshotRequired();

    /** A member whose standby works: {@code wanted}, or the most advanced one if that is null. Empty if there is none. */
    Optional<NodeId> successor(@Nullable NodeId wanted);

    /** Whether the node of this term has reported that its primary answers no client any more. */
    boolean isReportedAsEnded(Term term);

    /** Asks this member to take over the leadership. */
    void transferLeadership(NodeId to);
}
