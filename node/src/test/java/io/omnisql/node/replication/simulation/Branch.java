package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.wal.WalEnd;
import java.util.List;
import java.util.stream.Stream;

/**
 * A timeline as PostgreSQL knows it. Two promotions at the same position create equal branches, as they create equal history files.
 *
 * @param history the end of each earlier timeline, the oldest first
 */
record Branch(long systemId, int timeline, List<WalEnd> history) {
    /** The timeline of a promotion at this position. */
    Branch fork(int next, long position) {
        return new Branch(
                systemId,
                next,
                Stream.concat(history.stream(), Stream.of(new WalEnd(timeline, position)))
                        .toList());
    }
}
