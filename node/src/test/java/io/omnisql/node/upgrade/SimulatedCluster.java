package io.omnisql.node.upgrade;

import io.omnisql.admin.ClusterMembership;
import io.omnisql.admin.Member;
import io.omnisql.base.settings.PostgresVersion;
import io.omnisql.node.cluster.membership.ReaderId;
import io.omnisql.node.replication.simulation.Scheduler;
import io.omnisql.node.upgrade.Scenario.Fault;
import io.omnisql.node.upgrade.SimulatedFolder.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * The nodes of a simulated upgrade, and a model of their replication: Paxos in which an election, and each round of entries, is atomic.
 * Other simulators cover the real protocol.
 */
final class SimulatedCluster {
    static final Installation OLD = new Installation(PostgresVersion.V17, null);
    static final UUID UID = new UUID(1, 1);
    private static final int TICK_MILLIS = 250;

    /** How long a member leaves the primary to the preferred one. */
    private static final int YIELD_MILLIS = 60_000;

    final Scenario scenario;
    final SplittableRandom random;
    final Scheduler scheduler = new Scheduler();
    final List<SimulatedNode> members = new ArrayList<>();
    final SimulatedNode reader;
    final SafetyChecker checker;
    final Faults faults = new Faults(this);

    /** Whether clients write to the new version although the scenario has no such writes. */
    boolean mustWrite;

    private final Map<Long, ClusterMembership> configurations = new HashMap<>();
    private long ballots;
    private int timelines;

    SimulatedCluster(Scenario scenario) {
        this.scenario = scenario;
        this.random = new SplittableRandom(scenario.seed()).split();
        History start = History.empty(0, 1);
        for (int id = 1; id <= scenario.members(); id++) {
            members.add(new SimulatedNode(this, id, start));
        }
        this.reader = new SimulatedNode(this, ReaderId.FIRST, start);
        this.checker = new SafetyChecker(this, start.lastWrite());
    }

    void start() {
        members.forEach(SimulatedNode::start);
        reader.start();
        tick();
    }

    ClusterMembership membership(long id) {
        return configurations.computeIfAbsent(id, this::newMembership);
    }

    private ClusterMembership newMembership(long id) {
        List<Member> all = members.stream()
                .map(node -> new Member(node.id, node.incarnation, "127.0.0.1:" + node.id, 0))
                .toList();
        return new ClusterMembership(id, all.size() + 1L, all, scenario.prepareQuorum(), scenario.acceptQuorum());
    }

    SimulatedNode anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    /** The one with the highest ballot. */
    Optional<SimulatedNode> primary() {
        return members.stream().filter(node -> node.isPrimary).max(Comparator.comparingLong(node -> node.ballot));
    }

    /** The running members that this node reaches, with itself. Peers must have the same version. */
    List<SimulatedNode> peersOf(SimulatedNode node) {
        List<SimulatedNode> peers = new ArrayList<>();
        for (SimulatedNode other : members) {
            if (other.isRunning
                    && other.side == node.side
                    && other.folder.installation.version() == node.folder.installation.version()) {
                peers.add(other);
            }
        }
        return peers;
    }

    private void tick() {
        scheduler.after(TICK_MILLIS, this::tick);
        members.forEach(this::lead);
        SimulatedNode candidate = anyMember();
        List<SimulatedNode> peers = peersOf(candidate);
        if (!candidate.isRunning || peers.stream().anyMatch(node -> node.ballot > 0)) {
            return;
        }
        long preferred = Optional.ofNullable(candidate.folder.state)
                .flatMap(MemberState::preferredLeader)
                .orElse(candidate.id);
        if (preferred == candidate.id || scheduler.now() - candidate.followedMillis > YIELD_MILLIS) {
            elect(candidate);
        }
    }

    /** One round of a leader, perhaps with a client's write. Other nodes do nothing. */
    void lead(SimulatedNode node) {
        if (node.isPrimary && writes(node)) {
            node.replica().accepted = node.replica().accepted.write();
        }
        if (node.ballot > 0) {
            replicate(node);
        }
    }

    private boolean writes(SimulatedNode primary) {
        int percent = primary.replica().isNew() && !mustWrite ? scenario.writePercent() : 50;
        return !primary.holdsWrites && random.nextInt(100) < percent;
    }

    void elect(SimulatedNode candidate) {
        List<SimulatedNode> peers = peersOf(candidate);
        Replica own = candidate.replica();
        if (!candidate.isRunning || !own.hasData || peers.size() < scenario.prepareQuorum()) {
            return;
        }
        Replica best = peers.stream()
                .map(SimulatedNode::replica)
                .max(Comparator.<Replica>comparingLong(log -> log.acceptedRound)
                        .thenComparingLong(log -> log.accepted.index()))
                .orElseThrow();
        ballots++;
        for (SimulatedNode peer : peers) {
            checker.meet(candidate, peer);
            peer.depose();
            peer.replica().promise = ballots;
        }
        own.accepted = best.accepted;
        own.accepted = own.accepted.promoted(++timelines, own.lastWrite());
        own.acceptedRound = ballots;
        candidate.ballot = ballots;
        scheduler.trace(candidate, "leads");
    }

    /** Sends the leader's log to its peers. An accept quorum decides it. */
    void replicate(SimulatedNode leader) {
        Replica own = leader.replica();
        List<SimulatedNode> peers = peersOf(leader);
        if (peers.stream().anyMatch(peer -> peer.replica().promise > leader.ballot)) {
            leader.depose();
            return;
        }
        peers.removeIf(peer -> peer != leader && faults.strikes(Fault.MESSAGES, 30));
        for (SimulatedNode peer : peers) {
            if (peer != leader) {
                accept(leader, peer);
            }
        }
        if (peers.size() >= scenario.acceptQuorum()) {
            checker.decided(own);
            leader.learn(own.accepted);
            long copies = peers.stream().filter(peer -> peer.replica().hasData).count();
            leader.isPrimary |= !own.isNew() || copies >= Math.min(2, scenario.acceptQuorum());
        }
    }

    private void accept(SimulatedNode leader, SimulatedNode follower) {
        checker.meet(leader, follower);
        Replica log = follower.replica();
        follower.depose();
        follower.followedMillis = scheduler.now();
        log.promise = leader.ballot;
        log.acceptedRound = leader.ballot;
        log.accepted = leader.replica().accepted;
        follower.learn(leader.replica().decided);
        log.hasData |= log.inherited != null || random.nextInt(log.isNew() ? 8 : 24) == 0;
        follower.follows = log.hasData && log.decided.timeline() > 0;
    }
}
