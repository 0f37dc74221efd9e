package io.omnisql.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.operator.plan.SimulatedKubernetes.Disk;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.Configuration;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodSetView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Recovery;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Executes actions in the simulation and checks that none of them loses the quorum, a vote or the last copy of the
 * data.
 */
final class SimulatedExecutor {
    private final SimulatedKubernetes kubernetes;

    SimulatedExecutor(SimulatedKubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    void execute(Action action) {
        if (!(action instanceof Action.Idle) && !(action instanceof Action.Await)) {
            kubernetes.history.add(kubernetes.seconds + "s " + action.getClass().getSimpleName() + ": " + action.why());
        }
        switch (action) {
            case Action.Idle idle -> {}
            case Action.Await await -> {}
            case Action.KeepPods keep -> keepPods(keep.count());
            case Action.DeletePod delete -> deletePod(delete.pod(), delete.byForce());
            case Action.DeleteClaim delete -> deleteClaim(delete.claim());

            case Action.RenewPodSet renew -> kubernetes.podSet = null;
            case Action.Join join -> join(join);
            case Action.RecordUpgrade _, Action.StartUpgrade _, Action.RollBackUpgrade _, Action.FinishUpgrade _ ->
                throw new AssertionError("The major version stays: " + action);
            case Action.Promote promote -> throw new AssertionError("Not a standby cluster: " + promote);
            case Action.Retire retire -> retire(retire.pod());
            case Action.Drain drain -> kubernetes.disk(drain.pod().ordinal()).draining = drain.drain();
            case Action.HandOver handOver -> kubernetes.leader = handOver.memberId();
            case Action.ChooseSurvivor choice -> {}
            case Action.Recover recover -> recover(recover);
            case Action.Reconfigure change -> reconfigure(change);
        }
    }

    static PodSetView podSet(int replicas, String revision, boolean settled, long claimBytes) {
        return new PodSetView(replicas, revision, settled, claimBytes, false, Instant.EPOCH);
    }

    private void keepPods(int count) {
        for (int ordinal = count; ordinal < 10 && !kubernetes.wanted.hibernate(); ordinal++) {
            assertThat(kubernetes.isVoter(ordinal))
                    .as("the pod of voter %d is removed: %s", ordinal, kubernetes.history)
                    .isFalse();
        }
        long bytes = kubernetes.podSet == null ? kubernetes.wanted.storageBytes() : kubernetes.podSet.claimBytes();
        kubernetes.podSet = podSet(count, kubernetes.revision(), false, bytes);
        if (count == 0) {
            kubernetes.disrupted.clear();
        }
    }

    private void deletePod(PodView seen, boolean byForce) {
        var pod = kubernetes.pods.get(seen.ordinal());
        if (byForce && pod != null && pod.uid.equals(seen.uid())) {
            kubernetes.pods.remove(seen.ordinal());
            kubernetes.deadMachines.remove(seen.ordinal()); // The new pod runs on another machine.
            return;
        }
        if (pod == null || !pod.uid.equals(seen.uid()) || pod.terminating) {
            return;
        }
        if (kubernetes.isVoter(seen.ordinal()) && kubernetes.isHealthy(seen.ordinal())) {
            kubernetes.disrupted.add(seen.ordinal());
            assertThat(kubernetes.disrupted)
                    .as("voters that the operator has stopped")
                    .hasSize(1);
            long others = kubernetes.configurationOrFail().members().stream()
                    .filter(member -> member.ordinal() != seen.ordinal() && kubernetes.isHealthy(member.ordinal()))
                    .count();
            assertThat(others >= kubernetes.configurationOrFail().majority()
                            || kubernetes.configurationOrFail().members().size() == 1)
                    .as("the others are a quorum without pod %d", seen.ordinal())
                    .isTrue();
        }
        kubernetes.terminate(pod);
    }

    private void deleteClaim(ClaimView claim) {
        var disk = kubernetes.disks.get(claim.ordinal());
        if (disk == null || !disk.incarnation.equals(claim.uid())) {
            return;
        }
        assertThat(kubernetes.configurationOrFail().members().stream()
                        .anyMatch(member -> member.incarnation().equals(disk.incarnation)))
                .as("the disk of a voter is deleted: %s", kubernetes.history)
                .isFalse();
        disk.terminating = true;
    }

    private void recover(Action.Recover recover) {
        var disk = kubernetes.disk(recover.pod().ordinal());
        var now = kubernetes.configurationOrFail();
        var running = now.members().stream().filter(kubernetes::runs).toList();
        boolean isMember =
                running.stream().anyMatch(member -> member.incarnation().equals(disk.incarnation));
        if (!isMember || !disk.clusterUid.equals(recover.clusterUid())) {
            return;
        }
        boolean othersHoldMore = running.stream()
                .anyMatch(member -> kubernetes.disk(member.ordinal()).acceptedIndex > disk.acceptedIndex);
        if (running.size() >= now.majority() || othersHoldMore) {
            kubernetes.recovery = new Recovery(
                    kubernetes.recovery.order(),
                    Objects.requireNonNull(kubernetes.recovery.record())
                            .refused("a quorum answers, or one that holds more"));
            return;
        }
        assertThat(Objects.requireNonNull(kubernetes.recovery.order()).acknowledgeDataLoss())
                .as("the cluster whose data loss was acknowledged")
                .isEqualTo(disk.clusterUid);
        kubernetes.clusters++;
        var alone = new Member(
                Objects.requireNonNull(disk.memberId),
                disk.incarnation,
                SimulatedKubernetes.ADDRESS.formatted(recover.pod().ordinal()),
                0);
        kubernetes.configuration = new Configuration(now.id() + 1000, now.nextMemberId(), List.of(alone));
        kubernetes.vote(disk, alone.memberId());
    }

    private void join(Action.Join join) {
        var disk = kubernetes.disks.get(join.pod().ordinal());
        if (disk != null && disk.state == State.JOINING) {
            assertThat(join.memberId())
                    .isGreaterThanOrEqualTo(kubernetes.configurationOrFail().nextMemberId());
            assertThat(join.clusterUid()).as("a newcomer's cluster").isEqualTo(kubernetes.clusterUid());
            disk.clusterUid = join.clusterUid();
            disk.state = State.LEARNER;
            disk.memberId = join.memberId();
            disk.known = kubernetes.configuration;
        }
    }

    private void retire(PodView pod) {
        var disk = kubernetes.disk(pod.ordinal());
        assertThat(disk.state).as("a voter must not be made empty").isNotEqualTo(State.VOTING);
        kubernetes.disks.put(pod.ordinal(), new Disk("disk" + kubernetes.names++));
    }

    private void reconfigure(Action.Reconfigure change) {
        var now = kubernetes.configurationOrFail();
        if (change.expectedConfigurationId() != now.id()) {
            return;
        }
        assertThat(change.members().size() % 2).as("an odd number of voters").isEqualTo(1);
        assertThat(change.members().stream().map(Member::memberId).distinct()).hasSameSizeAs(change.members());
        long kept = change.members().stream().filter(now.members()::contains).count();
        assertThat(kept).as("members that have the data").isPositive();
        long next = change.members().stream().mapToLong(Member::memberId).max().orElseThrow() + 1;
        kubernetes.configuration =
                new Configuration(now.id() + 1, Math.max(next, now.nextMemberId()), change.members());
        change.members().forEach(member -> {
            var disk = kubernetes.disk(member.ordinal());
            if (disk.incarnation.equals(member.incarnation()) && disk.state == State.LEARNER) {
                kubernetes.vote(disk, member.memberId());
            }
        });
    }
}
