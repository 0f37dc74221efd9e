package io.omnisql.operator.plan;

import io.omnisql.operator.api.ForceNewCluster;
import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.members.RecoveryRecord;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.Configuration;
import io.omnisql.operator.plan.model.Member;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import io.omnisql.operator.plan.model.PodSetView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Recovery;
import io.omnisql.operator.plan.model.Wanted;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates Kubernetes and the nodes as far as the plan observes them: pods start late, learners need time to catch up,
 * an emptied disk is a new incarnation, and a lost machine may return.
 */
final class SimulatedKubernetes {
    static final String ADDRESS = "db-%d.db-peers.test.svc:7000";

    private final Random random;
    final SimulatedReaders readers;
    Wanted wanted;
    private int template = 1;
    private final Set<String> broken = new HashSet<>();

    @Nullable
    PodSetView podSet;

    final TreeMap<Integer, Pod> pods = new TreeMap<>();
    final TreeMap<Integer, Disk> disks = new TreeMap<>();

    @Nullable
    Configuration configuration;

    long leader;
    private int lastVoters;
    long seconds;
    int names;
    final Set<Integer> disrupted = new TreeSet<>();
    final List<String> history = new ArrayList<>();
    final Set<Integer> deadMachines = new TreeSet<>();
    Recovery recovery = Recovery.NONE;
    int clusters = 1;

    SimulatedKubernetes(long seed, Wanted wanted) {
        random = new Random(seed);
        readers = new SimulatedReaders(seed);
        this.wanted = wanted;
    }

    static final class Pod {
        final String uid;
        private final String revision;
        private boolean running;
        boolean terminating;
        private Instant since;

        Pod(String uid, String revision, Instant since) {
            this.uid = uid;
            this.revision = revision;
            this.since = since;
        }
    }

    static final class Disk {
        final String incarnation;

        boolean terminating;
        State state = State.JOINING;

        @Nullable
        Long memberId;

        boolean caughtUp;
        boolean draining;
        String clusterUid = "";
        long acceptedIndex;

        @Nullable
        Configuration known;

        Disk(String incarnation) {
            this.incarnation = incarnation;
        }
    }

    List<String> history() {
        return history;
    }

    @Nullable
    Configuration configuration() {
        return configuration;
    }

    int volumes() {
        return disks.size();
    }

    void want(Wanted next, boolean newTemplate) {
        wanted = next;
        template += newTemplate ? 1 : 0;
    }

    /** Adds a template with which PostgreSQL does not start. The nodes answer, but do not vote. */
    void breakTemplate() {
        template++;
        broken.add(revision());
    }

    /** Removes the disk and the pod of a member. */
    void loseDisk(int ordinal) {
        disks.remove(ordinal);
        pods.remove(ordinal);
    }

    String clusterUid() {
        return "cluster-" + clusters;
    }

    /** Returns how often a node formed a new cluster. */
    int recoveries() {
        return clusters - 1;
    }

    Recovery recovery() {
        return recovery;
    }

    void order(@Nullable ForceNewCluster order) {
        recovery = new Recovery(order, recovery.record());
    }

    /** Stores the status. */
    void remember(ClusterView view) {
        recovery = new Recovery(recovery.order(), RecoveryRecord.after(view));
    }

    /** Removes a majority of the nodes, some of them with their disks. Returns the ordinals of the others. */
    List<Integer> loseQuorum() {
        List<Integer> all = new ArrayList<>(pods.keySet());
        Collections.shuffle(all, random);
        int left = 1 + random.nextInt(Math.max(1, configurationOrFail().majority() - 1));
        for (int ordinal : all.subList(left, all.size())) {
            if (random.nextBoolean()) {
                loseDisk(ordinal);
            } else {
                deadMachines.add(ordinal);
                Objects.requireNonNull(pods.get(ordinal)).running = false;
            }
        }
        disks.values().forEach(disk -> disk.acceptedIndex = random.nextInt(3));
        return all.subList(0, left);
    }

    /** Returns the ordinal of the node with the most entries. */
    int mostAdvanced(List<Integer> ordinals) {
        return ordinals.stream()
                .max(Comparator.comparingLong(ordinal -> disk(ordinal).acceptedIndex))
                .orElseThrow();
    }

    void reviveMachines() {
        deadMachines.clear();
    }

    boolean allDisksAreOfThisCluster() {
        return disks.values().stream().allMatch(disk -> disk.clusterUid.equals(clusterUid()));
    }

    ClusterView view() {
        if (configuration != null && !pods.isEmpty()) {
            lastVoters = configuration.highestOrdinal() + 1;
        }
        return new ClusterView(
                wanted,
                podSet,
                pods.entrySet().stream()
                        .map(entry -> podView(entry.getKey(), entry.getValue()))
                        .toList(),
                disks.entrySet().stream()
                        .map(entry -> new ClaimView(
                                entry.getKey(),
                                "data-db-" + entry.getKey(),
                                entry.getValue().incarnation,
                                Instant.EPOCH,
                                entry.getValue().terminating,
                                false,
                                false))
                        .toList(),
                configuration != null,
                lastVoters,
                recovery,
                null,
                CertificateStatus.INSECURE,
                now());
    }

    private PodView podView(int ordinal, Pod pod) {
        var disk = pod.running ? disks.get(ordinal) : null;
        boolean ready = disk != null && !isBroken(pod) && disk.state == State.VOTING && disk.caughtUp && !disk.draining;
        return new PodView(
                ordinal,
                "db-" + ordinal,
                pod.uid,
                pod.revision,
                ready,
                pod.terminating,
                true,
                pod.since,
                disk == null ? null : answer(ordinal, disk, !isBroken(pod)));
    }

    private boolean isBroken(Pod pod) {
        return broken.contains(pod.revision);
    }

    private MemberAnswer answer(int ordinal, Disk disk, boolean takesPart) {
        return new MemberAnswer(
                disk.known == null ? null : disk.clusterUid,
                disk.memberId,
                disk.incarnation,
                disk.state,
                ADDRESS.formatted(ordinal),
                disk.known,
                disk.known == null || isFormer(disk) || !takesPart ? null : leader,
                disk.acceptedIndex,
                disk.acceptedIndex,
                disk.acceptedIndex,
                disk.caughtUp && takesPart,
                disk.known != null,
                takesPart && Objects.equals(disk.memberId, leader) && Objects.equals(disk.known, configuration),
                "1",
                disk.draining);
    }

    private Instant now() {
        return Instant.EPOCH.plusSeconds(seconds);
    }

    /** Advances the time by 5 seconds and runs some of the pending events. */
    void elapse() {
        seconds += 5;
        if (podSet != null) {
            boolean seen = podSet.settled() && podSet.revision().equals(revision());
            boolean settled = seen || random.nextInt(4) > 0;
            podSet = SimulatedExecutor.podSet(podSet.replicas(), revision(), settled, podSet.claimBytes());
            controlPods(podSet);
        }
        disks.entrySet().removeIf(entry -> entry.getValue().terminating && !pods.containsKey(entry.getKey()));
        pods.forEach((ordinal, pod) -> {
            if (!pod.running && !deadMachines.contains(ordinal) && random.nextBoolean()) {
                pod.running = true;
                pod.since = now();
                Optional.ofNullable(disks.get(ordinal))
                        .ifPresent(disk -> disk.draining = false); // This state is not persistent.
            }
        });
        bootstrap();
        disks.forEach(this::progress);
        elect();
        disrupted.removeIf(ordinal -> isHealthy(ordinal) || !isVoter(ordinal));
    }

    private void controlPods(PodSetView set) {
        pods.entrySet()
                .removeIf(entry ->
                        entry.getValue().terminating && !deadMachines.contains(entry.getKey()) && random.nextBoolean());
        pods.tailMap(set.replicas()).values().forEach(this::terminate);
        for (int ordinal = 0; ordinal < set.replicas(); ordinal++) {
            if (!pods.containsKey(ordinal) && random.nextBoolean() && !isGoing(ordinal)) {
                pods.put(ordinal, new Pod("pod" + names++, revision(), now()));
                disks.computeIfAbsent(ordinal, missing -> new Disk("disk" + names++));
            }
        }
    }

    void terminate(Pod pod) {
        pod.since = pod.terminating ? pod.since : now();
        pod.terminating = true;
    }

    private boolean isGoing(int ordinal) {
        var disk = disks.get(ordinal);
        return disk != null && disk.terminating;
    }

    String revision() {
        // The template contains the number of nodes until the bootstrap.
        return "r" + template + (configuration == null ? "/" + wanted.replicas() : "/bootstrapped");
    }

    private void bootstrap() {
        if (configuration != null || pods.size() != wanted.replicas()) {
            return;
        }
        if (pods.values().stream().anyMatch(pod -> !pod.running || !pod.revision.equals(revision()))) {
            return;
        }
        List<Member> members = new ArrayList<>();
        String before = revision();
        disks.forEach((ordinal, disk) ->
                members.add(new Member(ordinal + 1, disk.incarnation, ADDRESS.formatted(ordinal), 0)));
        configuration = new Configuration(1, members.size() + 1, members);
        disks.forEach((ordinal, disk) -> vote(disk, ordinal + 1));
        // The template no longer contains the bootstrap settings. Running pods count as up to date.
        List.copyOf(pods.entrySet()).stream()
                .filter(entry -> entry.getValue().revision.equals(before))
                .forEach(entry -> {
                    var pod = new Pod(entry.getValue().uid, revision(), entry.getValue().since);
                    pod.running = true;
                    pods.put(entry.getKey(), pod);
                });
    }

    void vote(Disk disk, long memberId) {
        disk.state = State.VOTING;
        disk.memberId = memberId;
        disk.caughtUp = true;
        disk.known = configuration;
        disk.clusterUid = clusterUid();
    }

    /** Whether the disk belongs to an earlier cluster, whose configuration it still reports. */
    boolean isFormer(Disk disk) {
        return disk.state != State.JOINING && !disk.clusterUid.equals(clusterUid());
    }

    private void progress(int ordinal, Disk disk) {
        var pod = pods.get(ordinal);
        boolean takesPart = pod != null && pod.running && !isBroken(pod);
        if (!takesPart || configuration == null || disk.state == State.JOINING || isFormer(disk)) {
            return;
        }
        if (random.nextBoolean()) {
            disk.known = configuration;
            boolean named = configuration.members().stream()
                    .anyMatch(member -> member.incarnation().equals(disk.incarnation));
            disk.state = named ? State.VOTING : disk.state == State.VOTING ? State.RETIRED : disk.state;
        }
        disk.caughtUp |= random.nextInt(3) == 0;
    }

    private void elect() {
        if (configuration == null) {
            return;
        }
        var ready = configuration.members().stream()
                .filter(member -> isHealthy(member.ordinal()))
                .toList();
        if (ready.size() >= configuration.majority() && ready.stream().noneMatch(each -> each.memberId() == leader)) {
            leader = ready.get(random.nextInt(ready.size())).memberId();
        }
    }

    boolean isVoter(int ordinal) {
        return configuration != null
                && configuration.members().stream().anyMatch(member -> member.ordinal() == ordinal);
    }

    boolean isHealthy(int ordinal) {
        var pod = pods.get(ordinal);
        var disk = disks.get(ordinal);
        return pod != null && disk != null && podView(ordinal, pod).ready() && !pod.terminating && !isFormer(disk);
    }

    void execute(Action action) {
        new SimulatedExecutor(this).execute(action);
    }

    Disk disk(int ordinal) {
        return Objects.requireNonNull(disks.get(ordinal));
    }

    Configuration configurationOrFail() {
        return Objects.requireNonNull(configuration);
    }

    boolean runs(Member member) {
        var pod = pods.get(member.ordinal());
        var disk = disks.get(member.ordinal());
        return pod != null
                && pod.running
                && !isBroken(pod)
                && disk != null
                && disk.incarnation.equals(member.incarnation());
    }

    static Duration minutes(int minutes) {
        return Duration.ofMinutes(minutes);
    }
}
