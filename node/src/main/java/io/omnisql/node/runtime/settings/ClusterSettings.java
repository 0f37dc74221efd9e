package io.omnisql.node.runtime.settings;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.node.cluster.membership.ClusterBootstrap;
import io.omnisql.node.cluster.membership.ClusterUid;
import io.omnisql.node.cluster.membership.NodeIdentity;
import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.cluster.transport.PeerDirectory;
import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The validated cluster settings. The current members are in the log, not here.
 *
 * @param bootstrap how this node bootstraps a cluster; empty if it only joins one
 * @param address host:port at which peers reach this node
 * @param routes addresses, by member id, that this node uses instead of the members' own addresses
 * @param askedMembers addresses of members that a read replica asks for its cluster; empty if this node is no read replica
 * @param name display name of the cluster
 */
public record ClusterSettings(
        Optional<ClusterBootstrap.Plan> bootstrap,
        String address,
        SortedMap<Long, String> routes,
        List<String> askedMembers,
        Optional<String> name) {
    private static final int ASKED_MEMBERS_MAX = 64;

    private static final List<String> WILDCARDS = List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    /** Throws {@link IllegalArgumentException} with the key's name if a setting is invalid. */
    public static ClusterSettings of(NodeConfig config) {
        SortedMap<Long, String> members = members(config.cluster().members(), "omnisql.cluster.members");
        List<String> list = config.bootstrap().members().orElse(List.of());
        if (!members.isEmpty() && !list.isEmpty()) {
            throw new IllegalArgumentException(
                    "omnisql.bootstrap.members: omnisql.cluster.members is also set; set only one of them");
        }
        List<String> asked = askedMembers(config, !members.isEmpty(), !list.isEmpty());
        String address = address(config, members);
        Optional<ClusterBootstrap.Plan> bootstrap = Optional.empty();
        if (!members.isEmpty()) {
            bootstrap = Optional.of(plan(config, self(config, members), members));
        } else if (!list.isEmpty()) {
            for (int i = 0; i < list.size(); i++) {
                members.put(
                        i + 1L, checked("omnisql.bootstrap.members", list.get(i).strip()));
            }
            bootstrap = Optional.of(plan(config, place(members, address), members));
        }
        checkInitialLeader(config, members);
        return new ClusterSettings(
                bootstrap,
                address,
                members(config.peer().routes(), "omnisql.peer.routes"),
                asked,
                config.cluster().id());
    }

    private static List<String> askedMembers(NodeConfig config, boolean hasMembers, boolean hasList) {
        List<String> asked =
                addresses("omnisql.reader.members", config.reader().members().orElse(List.of()));
        if (!asked.isEmpty() && (hasMembers || hasList)) {
            throw new IllegalArgumentException("omnisql.reader.members: a read replica bootstraps no cluster, but "
                    + (hasMembers ? "omnisql.cluster.members" : "omnisql.bootstrap.members") + " is also set");
        }
        return asked;
    }

    /** The checked addresses of members in the setting with this key. */
    static List<String> addresses(String key, List<String> given) {
        List<String> addresses = given.stream()
                .map(address -> checked(key, address.strip()))
                .distinct()
                .toList();
        if (addresses.size() > ASKED_MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    key + ": " + addresses.size() + " addresses are more than " + ASKED_MEMBERS_MAX);
        }
        return addresses;
    }

    /** Whether this node is a read replica. */
    public boolean isReader() {
        return !askedMembers.isEmpty();
    }

    /** Throws {@link IllegalArgumentException} unless both the data folder and the settings are a read replica's, or neither. */
    public void check(NodeIdentity identity) {
        Long memberId = identity.memberId();
        if (memberId == null || ReaderId.is(memberId) == isReader()) {
            return;
        }
        throw new IllegalArgumentException(
                isReader()
                        ? "omnisql.reader.members: the data folder is that of node " + memberId
                                + ", which may have a vote; a read replica needs a folder of its own"
                        : "omnisql.reader.members: the data folder belongs to a read replica; set this key, or give"
                                + " this node another folder");
    }

    private static SortedMap<Long, String> members(Map<String, String> texts, String prefix) {
        var members = new TreeMap<Long, String>();
        texts.forEach((id, address) -> {
            String key = prefix + "." + id;
            members.put(memberId(key, id), checked(key, address));
        });
        return members;
    }

    private static long memberId(String key, String text) {
        try {
            return new NodeId(Long.parseLong(text)).value();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": '" + text + "' is not a node id, a positive number", e);
        }
    }

    private static String checked(String key, String address) {
        try {
            Member.checkAddress(address);
            return address;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + ": '" + address + "' is not host:port", e);
        }
    }

    private static long self(NodeConfig config, SortedMap<Long, String> members) {
        long self = config.node()
                .id()
                .orElseThrow(() -> new IllegalArgumentException(
                        "omnisql.node.id: which of omnisql.cluster.members " + members.keySet() + " this node is"));
        if (!members.containsKey(self)) {
            throw new IllegalArgumentException("omnisql.cluster.members: this node, " + self + ", is not among "
                    + members.keySet() + "; add omnisql.cluster.members." + self + "=host:port");
        }
        return self;
    }

    private static long place(SortedMap<Long, String> members, String address) {
        return members.entrySet().stream()
                .filter(member -> member.getValue().equals(address))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("omnisql.bootstrap.members: the address of this node, "
                        + address + " (omnisql.peer.address), is not in the list"));
    }

    private static String address(NodeConfig config, SortedMap<Long, String> members) {
        if (config.peer().address().isPresent()) {
            return checked("omnisql.peer.address", config.peer().address().get());
        }
        String known =
                config.node().id().isPresent() ? members.get(config.node().id().getAsLong()) : null;
        return known == null ? listened(config.peer()) : known;
    }

    private static String listened(NodeConfig.Peer peer) {
        if (WILDCARDS.contains(peer.host())) {
            throw new IllegalArgumentException("omnisql.peer.address: peers cannot reach this node at " + peer.host()
                    + " (omnisql.peer.host); set an address that they can reach");
        }
        return peer.host() + ":" + peer.port();
    }

    private static ClusterBootstrap.Plan plan(NodeConfig config, long self, SortedMap<Long, String> members) {
        String nonce = config.bootstrap()
                .nonce()
                .or(config.cluster()::id)
                .orElseThrow(() -> new IllegalArgumentException(
                        "omnisql.bootstrap.nonce, omnisql.cluster.id: a new cluster needs a name that no other has"));
        var plan = new ClusterBootstrap.Plan(
                ClusterUid.of(nonce),
                self,
                members,
                boxed(config.cluster().prepareQuorum()),
                boxed(config.cluster().acceptQuorum()));
        try {
            plan.check();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "omnisql.cluster.members, omnisql.bootstrap.members, omnisql.cluster.prepare-quorum,"
                            + " omnisql.cluster.accept-quorum: " + e.getMessage(),
                    e);
        }
        return plan;
    }

    private static @Nullable Integer boxed(OptionalInt size) {
        return size.isPresent() ? size.getAsInt() : null;
    }

    private static void checkInitialLeader(NodeConfig config, SortedMap<Long, String> members) {
        config.cluster().initialLeader().ifPresent(leader -> {
            if (!members.isEmpty() && !members.containsKey(leader)) {
                throw new IllegalArgumentException(
                        "omnisql.cluster.initial-leader: " + leader + " is not among the members " + members.keySet());
            }
        });
    }

    /** The addresses to which the transport connects. */
    public PeerDirectory directory(ClusterMembership membership) {
        var peers = new TreeMap<NodeId, PeerDirectory.Peer>();
        for (Member member : membership.members()) {
            SocketAddress reached =
                    PeerDirectory.Peer.address(routes.getOrDefault(member.memberId(), member.address()));
            String host = PeerDirectory.Peer.address(member.address()).host();
            peers.put(new NodeId(member.memberId()), new PeerDirectory.Peer(member.incarnation(), reached, host));
        }
        return new PeerDirectory(membership.id(), peers);
    }
}
