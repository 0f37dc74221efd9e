package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.net.SocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** All members of a configuration and their addresses, including this node if it is one. */
public record PeerDirectory(long configurationId, SortedMap<NodeId, Peer> members) {
    public PeerDirectory {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /** The hosts that the members announce. */
    Collection<String> hosts() {
        return members.values().stream().map(Peer::host).toList();
    }

    /** A node's data folder, the address at which this node reaches it, and the host that it announces and its certificate must name. */
    public record Peer(UUID incarnation, SocketAddress address, String host) {
        /** A node that is reached at the host that it announces. */
        public Peer(UUID incarnation, SocketAddress address) {
            this(incarnation, address, address.host());
        }

        /** Parses host:port. Throws {@link IllegalArgumentException} if the text has another form. */
        public static SocketAddress address(String text) {
            int colon = text.lastIndexOf(':');
            if (colon <= 0) {
                throw new IllegalArgumentException("'" + text + "' is not host:port");
            }
            return SocketAddress.inetSocketAddress(
                    Integer.parseInt(text.substring(colon + 1)), text.substring(0, colon));
        }
    }
}
