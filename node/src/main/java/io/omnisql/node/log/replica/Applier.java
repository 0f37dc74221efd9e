package io.omnisql.node.log.replica;

import io.omnisql.omnipaxos.Entry;
import java.util.List;

/** Receives the decided entries. Called in a protocol step, so it must not wait for a disk or a socket. */
public interface Applier {
    /** Takes the decided entries from slot {@code from} on, in order from the recovered decided index. Only a snapshot leaves a gap. */
    void decided(long from, List<Entry> entries);

    /** The decided entries below this index are durable in this node's own log. A lower index than before means nothing. */
    void durable(long index);
}
