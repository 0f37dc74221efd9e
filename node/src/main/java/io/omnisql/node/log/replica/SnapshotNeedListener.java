package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.NodeId;

/** Is notified when this node needs a snapshot, because the entries that it lacks were trimmed. */
public interface SnapshotNeedListener {

    /**
     * This node needs a snapshot that covers at least {@code minimumIndex} entries. Called repeatedly while this is so, in a
     * protocol step: implementations must only enqueue.
     *
     * @param sender the node that no longer has the entries
     */
    void required(NodeId sender, long minimumIndex);
}
