package io.omnisql.node.replication.simulation;

import io.omnisql.node.replication.role.Copy;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Quorum;
import java.util.List;
import java.util.TreeSet;

/** Injects faults at random times, and between the calls of the role machine. */
final class Faults {
    private static final int STALL_MILLIS_MAX = 2_000;

    private final Cluster cluster;
    private boolean isActive;
    private boolean hasDamaged;
    private boolean stallsReplay;

    Faults(Cluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        isActive = true;
        injectLater();
    }

    /** Ends all faults: the links work, all nodes run, and no disk stalls any more. */
    void stop() {
        isActive = false;
        cluster.scheduler.trace("cluster", "the faults end");
        cluster.healLinks();
        cluster.nodes.forEach(cluster::start);
        cluster.scheduler.pass(STALL_MILLIS_MAX); // A stalled write may hold back the first message of an election.
    }

    /** Whether a fault with this probability happens now. */
    boolean strikes(double probability) {
        return isActive && probability > 0 && cluster.random.nextDouble() < probability;
    }

    /** How long the next write of a log takes. Now and then a disk stalls. */
    int diskMillis() {
        int usualMax = isActive ? cluster.scenario.diskMillisMax() : 3;
        return 1 + cluster.random.nextInt(strikes(0.01) ? STALL_MILLIS_MAX : usualMax);
    }

    boolean stallsReplay() {
        return stallsReplay;
    }

    void stallReplay(boolean stalls) {
        stallsReplay = stalls;
    }

    /** Whether this node's data get damaged now. That happens once in a run at most, and only while another copy can catch up. */
    boolean damages(Node victim) {
        boolean happens = !hasDamaged
                && strikes(0.1)
                && cluster.nodes.stream().anyMatch(other -> !other.id.equals(victim.id) && canCatchUp(other));
        hasDamaged |= happens;
        return happens;
    }

    private boolean canCatchUp(Node standby) {
        long decidedIndex = standby.log.recover().decidedIndex();
        return standby.copy.equals(Copy.STANDBY)
                && cluster.nodes.stream().allMatch(peer -> peer.base.slot() <= decidedIndex);
    }

    boolean hasDamaged() {
        return hasDamaged;
    }

    /** Whether a node trims its log now. After a damage the remaining copies may need all entries. */
    boolean trims() {
        return !hasDamaged && strikes(cluster.scenario.trimming());
    }

    private void injectLater() {
        cluster.scheduler.after(cluster.random.nextInt(2 * cluster.scenario.faultMillis()), () -> {
            if (isActive) {
                List<NodeProcess> processes = cluster.processes();
                List<NodeProcess> leaders = processes.stream()
                        .filter(each -> each.database.primary() != null)
                        .toList();
                if (!processes.isEmpty()) {
                    inject(cluster.anyOf(leaders.isEmpty() || cluster.random.nextInt(3) == 0 ? processes : leaders));
                }
                injectLater();
            }
        });
    }

    /** Injects a fault while the role machine of this process is between two calls. Returns how long it pauses there. */
    int interrupt(NodeProcess process) {
        if (cluster.random.nextInt(4) != 0) {
            inject(process);
        }
        return process.isAlive() && cluster.random.nextBoolean() ? cluster.random.nextInt(1_500) : 0;
    }

    private void inject(NodeProcess victim) {
        switch (cluster.random.nextInt(17)) {
            case 0, 1, 2 -> crash(victim);
            case 3 -> cluster.processes().forEach(this::crash);
            case 4, 5, 6 -> crashPostgres(victim);
            case 7, 8, 9 -> partition(victim.node);
            case 10, 11 -> cluster.anyOf(cluster.processes()).log.input(OmniPaxos::tryBecomeLeader);
            case 12 -> handOver(victim);
            case 13 -> damageStandby(cluster.anyOf(cluster.nodes));
            case 14 -> victim.pause(cluster.random.nextInt(STALL_MILLIS_MAX));
            default -> changeMembers(victim);
        }
    }

    private void crash(NodeProcess victim) {
        victim.crash();
        cluster.scheduler.after(
                cluster.random.nextInt(cluster.random.nextBoolean() ? 200 : 3_000), () -> cluster.start(victim.node));
    }

    private void crashPostgres(NodeProcess victim) {
        cluster.scheduler.trace(victim.node, "PostgreSQL crashes");
        boolean wasPrimary = victim.database.primary() != null;
        victim.database.crash();
        Folder folder = victim.node.folder;
        if (wasPrimary
                && folder != null
                && cluster.checker.isDecided(folder.last)
                && folder.last.number() > 0
                && damages(victim.node)) {
            cluster.scheduler.trace(victim.node, "loses its last record");
            folder.endWith(folder.last.previous());
        }
    }

    private void damageStandby(Node victim) {
        Folder folder = victim.folder;
        if (folder != null && victim.copy.equals(Copy.STANDBY) && damages(victim)) {
            cluster.scheduler.trace(victim, "gets damaged data");
            folder.isDamaged = true;
            folder.rejectsWal = cluster.random.nextBoolean();
        }
    }

    private void partition(Node victim) {
        boolean isComplete = cluster.random.nextInt(4) != 0;
        cluster.scheduler.trace(victim, isComplete ? "is isolated" : "loses some links");
        for (Node other : cluster.nodes) {
            if (!other.id.equals(victim.id) && (isComplete || cluster.random.nextBoolean())) {
                cluster.cut(victim.id, other.id);
            }
        }
        cluster.scheduler.after(cluster.random.nextInt(4_000), () -> {
            if (isActive) {
                cluster.scheduler.trace("cluster", "the links heal");
                cluster.healLinks();
            }
        });
    }

    private void handOver(NodeProcess leader) {
        if (cluster.random.nextInt(4) == 0) {
            leader.machine.restartPrimary();
        } else {
            leader.log.successor(null).ifPresent(leader.machine::handOver);
        }
    }

    /** Adds or removes one node, whatever the state of its data. */
    private void changeMembers(NodeProcess proposer) {
        var members = new TreeSet<>(proposer.log.status().configuration().replicas());
        NodeId changed = cluster.anyOf(cluster.nodes).id;
        if (!members.remove(changed)) {
            members.add(changed);
        }
        if (cluster.scenario.changesMembers() && !members.isEmpty()) {
            propose(proposer, List.copyOf(members));
        }
    }

    /** Proposes these members, sometimes with a flexible quorum. */
    void propose(NodeProcess proposer, List<NodeId> members) {
        cluster.scheduler.trace(proposer.node, "proposes the members " + members);
        int count = members.size();
        Quorum quorum = count > 3 && cluster.random.nextBoolean() ? new Quorum(count - 1, 2) : Quorum.majority(count);
        var next = new Configuration(proposer.log.status().configuration().id() + 1, members, quorum);
        proposer.log.input(core -> core.reconfigure(cluster.random.nextLong(), next));
    }
}
