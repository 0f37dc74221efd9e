package io.omnisql.node.cluster.transport;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.net.SocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The members of a configuration and their addresses.
 *
 * @param configurationId id of the configuration
 * @param members all members, including this node if it is one
 */
public record PeerDirectory(long configurationId, SortedMap<NodeId, Peer> members) {
    public PeerDirectory {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /** The hosts that the members announce. */
    Collection<String> hosts() {
        return members.values().stream().map(Peer::host).toList();
    }

    /**
     * The address of a node.
     *
     * @param incarnation id of the node's data folder
     * @param address address at which this node reaches it
     * @param host host that the node announces; its certificate must name this host
     */
    public record Peer(UUID incarnation, SocketAddress address, String host) {
        /** A node that is reached at the host that it announces. */
        public Peer(UUID incarnation, SocketAddress address) {
            this(incarnation, address, address.host());
        }

        /**
         * Parses an address in the form host:port.
         *
         * @throws IllegalArgumentException when the text has another form
         */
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
