package io.omnisql.node.api.admin;

import io.omnisql.node.cluster.membership.Reply;

/** The administrative requests about a node's log and snapshots. They may be repeated, and block for a limited time. */
public interface LogAdmin {
    /** Takes a snapshot of this node for its peers. */
    Reply takeSnapshot();

    /** Trims all log entries that this node has executed durably. */
    Reply trim();
}
