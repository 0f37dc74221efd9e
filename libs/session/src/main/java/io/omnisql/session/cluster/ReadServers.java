package io.omnisql.session.cluster;

import io.omnisql.omnipaxos.NodeId;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The servers among which a gateway spreads reads. Thread-safe; no method blocks. */
public interface ReadServers {
    /** The server for a session that needs one; null if none takes reads. */
    @Nullable
    ReadServer choose();

    /** The number of this gateway's requests that wait for an answer of that member. The caller counts them. */
    AtomicInteger running(NodeId member);
}
