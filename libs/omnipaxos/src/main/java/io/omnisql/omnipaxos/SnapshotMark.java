package io.omnisql.omnipaxos;

/**
 * The protocol state that belongs to a snapshot, so that another replica can continue from it. {@link OmniPaxos#mark}
 * creates it.
 *
 * @param index number of entries that the snapshot covers
 * @param configuration the configuration in force after these entries
 * @param ballot a ballot of that configuration; no higher one had a part in deciding the entries. A node that installs the
 *     snapshot must promise it. Otherwise the node could report slots as decided to the leader of an earlier round that has
 *     other entries there
 */
public record SnapshotMark(long index, Configuration configuration, Ballot ballot) {}
