package io.omnisql.node.replication.snapshot;

import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.SnapshotMark;

/**
 * Describes a complete snapshot.
 *
 * @param bytes its length
 * @param sha256 in hexadecimal digits
 * @param mark the protocol's state at the slot of {@code point}
 * @param point the snapshot has the WAL at least up to its end. One from the primary may end with WAL that is not decided yet
 */
public record SnapshotContents(long bytes, String sha256, SnapshotMark mark, LogPoint point) {}
