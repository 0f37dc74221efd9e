package io.omnisql.node.replication.snapshot;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.omnipaxos.SnapshotMark;

/**
 * Describes a complete snapshot.
 *
 * @param bytes its length
 * @param checksum see {@link StreamChecksum}. Its name in JSON is part of the protocol
 * @param mark the protocol's state at the slot of {@code point}
 * @param point the snapshot has the WAL at least up to its end. One from the primary may end with WAL that is not decided yet
 */
public record SnapshotContents(
        long bytes, @JsonProperty("sha256") String checksum, SnapshotMark mark, LogPoint point) {}
