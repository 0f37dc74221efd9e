package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections that carry SQL clients' sessions from and to other nodes. They send no pings of their own. When the connections
 * to a node have been silent for too long, its sessions are closed too, which releases their locks. Thread-safe.
 */
final class SessionSockets {
    /** The sets hold weak references, so unused connections disappear from them. */
    private final Map<NodeId, Set<NetSocket>> open = new ConcurrentHashMap<>();

    void add(NodeId peer, NetSocket socket) {
        open.computeIfAbsent(
                        peer, ignored -> Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>())))
                .add(socket);
    }

    /** An orderly close would wait forever for a peer that does not read. */
    static void abort(NetSocket session) {
        var _ = ((NetSocketInternal) session).channelHandlerContext().close();
    }

    /** Closes all sessions from and to a peer that does not answer. */
    void close(NodeId peer) {
        Set<NetSocket> ending = open.remove(peer);
        if (ending != null) {
            List<NetSocket> all;
            synchronized (ending) {
                all = List.copyOf(ending);
            }
            all.forEach(SessionSockets::abort);
        }
    }
}
