package io.omnisql.node.cluster.membership;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.omnipaxos.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a cluster, which needs all initial members. The first node of the list creates configuration 1 after every other node of
 * the list has reported that its folder is empty. It stores the configuration durably before it sends it to the others. A majority is
 * not enough: if two of three disks were emptied, these two nodes would bootstrap a new, empty cluster.
 *
 * <p>A node that learns of an existing cluster belongs to it only if configuration 1 contains the incarnation of its data folder.
 * Otherwise its disk was emptied and it has lost its promises: it waits to join as a new member.
 */
public final class ClusterBootstrap {
    private static final Logger LOG = Logger.getLogger(ClusterBootstrap.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int SEND_ATTEMPTS_MAX = 10;

    private final Plan plan;
    private final IdentityFile file;
    private final DiscoveryMessage.Asking asking;
    private final FirstData firstData;
    private volatile @Nullable UUID firstMemberIncarnation;
    private String lastReason = "";

    /** The initial members' ids and addresses, and this node's id. The uid comes from the nonce, which all nodes must share. */
    public record Plan(
            UUID clusterUid,
            long self,
            SortedMap<Long, String> members,
            @Nullable Integer prepareQuorum,
            @Nullable Integer acceptQuorum) {
        public Plan {
            members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
            members.values().forEach(Member::checkAddress);
            if (!members.containsKey(self)) {
                throw new IllegalArgumentException("This node, " + self + ", is not among " + members.keySet());
            }
        }

        ClusterMembership membership(Map<Long, UUID> incarnations) {
            List<Member> initial = new ArrayList<>();
            incarnations.forEach((id, incarnation) -> initial.add(new Member(id, incarnation, address(id), 0)));
            return Configurations.withQuorums(1, members.lastKey() + 1, initial, prepareQuorum, acceptQuorum);
        }

        /** Throws {@link IllegalArgumentException} if members and quorums form no valid configuration. */
        public void check() {
            Map<Long, UUID> incarnations = new TreeMap<>();
            members.keySet().forEach(id -> incarnations.put(id, UUID.randomUUID()));
            Configuration _ = Configurations.forLog(membership(incarnations));
        }

        String address(long member) {
            return Objects.requireNonNull(members.get(member));
        }

        private boolean isOf(ClusterMembership first) {
            return first.id() == 1
                    && first.members().size() == members.size()
                    && first.members().stream()
                            .allMatch(member -> member.address().equals(members.get(member.memberId())));
        }
    }

    /** Does nothing before {@link #run}. */
    public ClusterBootstrap(Plan plan, IdentityFile file, DiscoveryMessage.Asking asking, FirstData firstData) {
        this.firstData = firstData;
        this.plan = plan;
        this.file = file;
        this.asking = asking;
    }

    /** Blocks until this node has bootstrapped or joined a cluster, or {@code closing} reaches zero. */
    public void run(CountDownLatch closing) throws IOException, InterruptedException {
        boolean isClosed = false;
        while (!file.get().belongs() && !isClosed) {
            Optional<ClusterMembership> created = step();
            if (created.isPresent()) {
                send(created.get(), closing);
            } else {
                isClosed = closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Asks every other node once. Returns configuration 1 if this node has just created it and must send it to the others. */
    Optional<ClusterMembership> step() throws IOException {
        Map<Long, UUID> empty = new TreeMap<>();
        empty.put(plan.self, file.get().incarnation());
        String missing = "";
        for (Map.Entry<Long, String> other : plan.members.entrySet()) {
            if (other.getKey() == plan.self) {
                continue;
            }
            String reason = ask(other.getKey(), other.getValue(), empty);
            missing = reason.isEmpty() ? missing : reason;
        }
        if (file.get().belongs()) {
            return Optional.empty();
        }
        if (empty.size() == plan.members.size() && plan.members.firstKey() == plan.self) {
            if (!firstData.isPrepared()) {
                firstData.prepare(); // It may take hours, so the next step asks the others again.
                return Optional.empty();
            }
            ClusterMembership first = plan.membership(empty);
            return belong(first) ? Optional.of(first) : Optional.empty();
        }
        explain(missing.isEmpty() ? "node " + plan.members.firstKey() + " has not created it yet" : missing);
        return Optional.empty();
    }

    /** Returns the reason why the cluster cannot be bootstrapped with this node yet; empty if there is none. */
    private String ask(long id, String address, Map<Long, UUID> empty) throws IOException {
        DiscoveryMessage.Answer answer;
        try {
            answer = discoveryMessage(null).ask(address, asking);
        } catch (IOException unreachable) {
            return "node " + id + " at " + address + " is not there yet: " + unreachable.getMessage();
        }
        if (!answer.clusterUid().equals(plan.clusterUid) || answer.memberId() != id) {
            return "at " + address + " is node " + answer.memberId() + " of cluster " + answer.clusterUid()
                    + ", not node " + id + " of " + plan.clusterUid;
        }
        ClusterMembership first = answer.firstConfiguration();
        if (first != null && first.names(plan.self, file.get().incarnation())) {
            boolean _ = belong(first);
            return "";
        }
        if (answer.configuration() != null) {
            firstData.abandon();
            return "the cluster exists already, without this data folder: it was emptied, or the node started too late; it must"
                    + " join as a new member";
        }
        if (answer.restores() != firstData.isRestored()) {
            return "omnisql.restore.location is set at only one of the nodes " + plan.self + " and " + id;
        }
        empty.put(id, answer.incarnation());
        return "";
    }

    private DiscoveryMessage discoveryMessage(@Nullable ClusterMembership first) {
        return new DiscoveryMessage(plan.clusterUid, plan.self, file.get().incarnation(), first);
    }

    private synchronized boolean belong(ClusterMembership first) throws IOException {
        if (file.get().belongs()) {
            return false;
        }
        firstData.adopt();
        file.belong(plan.clusterUid, plan.self, new NodeIdentity.Beginning(true, first));
        LOG.infof("Cluster bootstrapped: uid=%s self=%d members=%s", plan.clusterUid, plan.self, first.members());
        return true;
    }

    /** Best effort: a node that does not get the configuration asks for it. */
    private void send(ClusterMembership first, CountDownLatch closing) throws InterruptedException {
        List<Member> left = new ArrayList<>(first.members());
        left.removeIf(member -> member.memberId() == plan.self);
        for (int attempt = 0; attempt < SEND_ATTEMPTS_MAX && !left.isEmpty(); attempt++) {
            left.removeIf(member -> {
                try {
                    return discoveryMessage(first).ask(member.address(), asking).configuration() != null;
                } catch (IOException unreachable) {
                    return false;
                }
            });
            if (!left.isEmpty() && closing.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    /** Answers the discovery request of another node while this one belongs to no cluster. */
    public byte[] answer(byte[] request) throws IOException {
        DiscoveryMessage asked = Json.read(request, DiscoveryMessage.class);
        NodeIdentity own = file.get();
        boolean isOfFirstMember =
                asked.clusterUid().equals(plan.clusterUid) && asked.memberId() == plan.members.firstKey();
        ClusterMembership first = asked.firstConfiguration();
        if (isOfFirstMember && first == null) {
            // Later, only this incarnation counts: a delayed message from before an emptied disk is ignored.
            firstMemberIncarnation = asked.incarnation();
        } else if (isOfFirstMember && first != null && asked.incarnation().equals(firstMemberIncarnation)) {
            follow(first, own.incarnation());
        }
        NodeIdentity.Beginning beginning = file.get().beginning();
        ClusterMembership known = beginning == null ? null : beginning.configuration();
        return Json.write(new DiscoveryMessage.Answer(
                plan.clusterUid,
                plan.self,
                own.incarnation(),
                plan.address(plan.self),
                known,
                known,
                null,
                firstData.isRestored()));
    }

    private void follow(ClusterMembership first, UUID incarnation) throws IOException {
        if (!plan.isOf(first)) {
            explain("the node that created the cluster has other initial members: " + first.members());
        } else if (first.names(plan.self, incarnation)) {
            boolean _ = belong(first);
        }
    }

    private synchronized void explain(String reason) {
        if (!reason.equals(lastReason)) {
            lastReason = reason;
            LOG.infof("The cluster is not bootstrapped yet, retrying: cause=%s", reason);
        }
    }
}
