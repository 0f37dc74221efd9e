package io.omnisql.node.upgrade;

import io.omnisql.admin.RollbackRequest;
import io.omnisql.admin.UpgradeRequest;
import io.omnisql.node.cluster.membership.Reply;
import io.omnisql.node.upgrade.Scenario.Fault;
import java.util.List;
import java.util.SplittableRandom;

/** Injects the faults and requests of a scenario. Most follow a stored step closely, because the races are there. */
final class Faults {
    private final SimulatedCluster cluster;
    private boolean isActive = true;
    private boolean hasLostSource;

    boolean hasVerifiedBackup;

    Faults(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** An administrator also begins one attempt after the other. */
    void start() {
        if (isActive) {
            cluster.scheduler.after(500 + cluster.random.nextInt(3_000), this::start);
            if (cluster.members.stream().allMatch(node -> node.replica().isNew()) || cluster.random.nextInt(8) == 0) {
                inject(cluster.anyMember());
            } else if (!hasLostSource) {
                begin();
            }
        }
    }

    void stop() {
        isActive = false;
        heal();
        cluster.members.forEach(SimulatedNode::start);
        cluster.reader.start();
    }

    boolean strikes(Fault fault, int percent) {
        return isActive && cluster.scenario.has(fault) && cluster.random.nextInt(100) < percent;
    }

    /** Milliseconds: mostly a moment, sometimes more than the machine's timeouts. */
    int duration() {
        return cluster.random.nextInt(
                new int[] {300, 1_000, 3_000, 3_000, 10_000, 10_000, 30_000, 90_000}[cluster.random.nextInt(8)]);
    }

    void mayCrash(SimulatedNode node) {
        MemberState state = node.folder.state;
        if (strikes(Fault.CRASH, 2)) {
            crash(node);
        } else if (state != null && state.attempt().source() == node.id && strikes(Fault.LOST_SOURCE, 5)) {
            hasLostSource = true;
            node.kill();
        }
    }

    private void crash(SimulatedNode node) {
        node.kill();
        cluster.scheduler.after(duration(), node::start);
    }

    /** The later stages get more faults, because only attempts that have survived the earlier ones reach them. */
    void afterStep(SimulatedNode node, MemberState state) {
        if (state.stage() == cluster.scenario.focus()
                && state.vote() == Vote.NONE
                && cluster.random.nextInt(node.id == state.attempt().source() ? 1 : 3) == 0) {
            cluster.scheduler.after(0, () -> inject(node));
            cluster.scheduler.after(0, () -> inject(cluster.anyMember()));
            cluster.scheduler.after(cluster.random.nextInt(4_000), () -> inject(cluster.anyMember()));
        }
        int share = state.stage().hasReached(Stage.COMMITTED) || state.vote() != Vote.NONE ? 4 : 1;
        if (state.stage() == Stage.JOINED && strikes(Fault.DAMAGE, 70)) {
            damage();
        }
        if (cluster.random.nextInt(3 * cluster.members.size()) < share) {
            cluster.scheduler.after(cluster.random.nextInt(800), () -> inject(cluster.anyMember()));
        }
    }

    private void inject(SimulatedNode node) {
        List<Fault> faults = cluster.scenario.faults().stream()
                .filter(fault -> fault.isEvent)
                .toList();
        if (!isActive || faults.isEmpty()) {
            return;
        }
        Fault fault = faults.get(cluster.random.nextInt(faults.size()));
        boolean isEarly =
                node.folder.state == null || !node.folder.state.stage().hasReached(Stage.SEALED);
        if (isEarly && (fault == Fault.ROLLBACK || fault == Fault.FORCE) && cluster.random.nextInt(4) > 0) {
            return;
        }
        switch (fault) {
            case CRASH -> crash(node);
            case PARTITION -> partition(cluster.random);
            case LEADER_CHANGE -> changeLeader(node.isRunning ? node : cluster.anyMember());
            case DAMAGE -> damage();
            case ROLLBACK -> {
                mayCutOff(cluster.anyMember());
                rollBack(node, false);
            }
            case FORCE -> {
                mayCutOff(node);
                rollBack(node, true);
            }
            case FINISH -> {
                if (node.isAt(Stage.UPGRADED)) {
                    mayCutOff(node);
                }
                finish(node);
            }
            case BACKUP -> hasVerifiedBackup |= node.isPrimary && node.replica().isNew();
            case MEMBERS_CHANGE -> {
                if (node.isPrimary) {
                    node.replica().accepted = node.replica().accepted.changeOfMembers();
                }
            }
            case STALL, MESSAGES, PG_UPGRADE_FAILS, DISK_ERROR, LOST_SOURCE -> throw new AssertionError(fault);
        }
    }

    /** The new leader may acknowledge a write before anybody takes another step. */
    private void changeLeader(SimulatedNode node) {
        cluster.elect(node);
        for (int round = 0; round < 2; round++) {
            cluster.lead(node);
        }
    }

    private void partition(SplittableRandom random) {
        cluster.members.forEach(node -> node.side = random.nextInt(3) / 2);
        cluster.reader.side = random.nextInt(2);
        cluster.scheduler.trace(
                "sides", cluster.members.stream().map(node -> node.side).toList());
        cluster.scheduler.after(duration(), this::heal);
    }

    private void heal() {
        cluster.members.forEach(node -> node.side = 0);
        cluster.reader.side = 0;
        cluster.scheduler.trace("sides", "joined");
    }

    /** Only while all follow one primary, which then has the last copy. */
    private void damage() {
        SimulatedNode primary = cluster.primary().orElse(null);
        if (primary == null
                || primary.replica().isNew()
                || cluster.peersOf(primary).size() < cluster.members.size()
                || cluster.members.stream().anyMatch(node -> node.replica().promise != primary.ballot)) {
            return;
        }
        for (SimulatedNode node : cluster.members) {
            if (node != primary && cluster.random.nextInt(3) > 0) {
                cluster.scheduler.trace(node, "loses its data");
                node.replica().hasData = false;
                node.follows = false;
            }
        }
    }

    void begin() {
        cluster.primary()
                .map(node -> node.process)
                .ifPresent(process -> process.request(admin -> admin.begin(UpgradeRequest.to(18))));
    }

    /** Requests are most dangerous while a member is cut off. */
    private void mayCutOff(SimulatedNode node) {
        if (strikes(Fault.PARTITION, 60)) {
            cluster.scheduler.trace(node, "is cut off");
            node.side = 2;
            cluster.scheduler.after(3_000 + duration(), this::heal);
        }
    }

    private void rollBack(SimulatedNode node, boolean isForced) {
        SimulatedProcess process = node.process;
        if (process != null) {
            process.request(admin -> {
                boolean isOver = process.machine.openState().isEmpty();
                if (admin.rollBack(new RollbackRequest(isForced)) instanceof Reply.Done && !isOver) {
                    cluster.scheduler.trace(node, isForced ? "accepts a forced rollback" : "accepts a rollback");
                    process.isForced |= isForced;
                }
            });
        }
    }

    void finish(SimulatedNode node) {
        if (node.process != null) {
            node.process.request(admin -> {
                if (admin.finish() instanceof Reply.Done) {
                    cluster.scheduler.trace(node, "accepts the request to finish");
                    cluster.checker.isFinishRequested = true;
                }
            });
        }
    }
}
