package io.omnisql.operator.plan.model;

import io.omnisql.operator.plan.certificate.CertificateStatus;
import io.omnisql.operator.plan.model.MemberAnswer.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Views of healthy clusters for tests, with methods to change single parts. */
public final class ClusterViews {
    public static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private ClusterViews() {}

    public static Wanted wanted(int replicas) {
        return new Wanted(replicas, false, false, true, true, Duration.ofMinutes(10), Duration.ofMinutes(10), 1);
    }

    static String address(int ordinal) {
        return "db-%d.db-peers.test.svc:7000".formatted(ordinal);
    }

    /** Ids decrease with the ordinals, so that a test fails when code confuses them. */
    public static Member member(int ordinal) {
        return new Member(100L - ordinal, "disk-" + ordinal, address(ordinal), 0);
    }

    public static Configuration configuration(List<Integer> ordinals) {
        return new Configuration(
                7, 101, ordinals.stream().map(ClusterViews::member).toList());
    }

    public static PodView pod(int ordinal, @Nullable MemberAnswer answer) {
        return new PodView(
                ordinal, "db-" + ordinal, "pod-" + ordinal, "r1", answer != null, false, true, Instant.EPOCH, answer);
    }

    public static MemberAnswer voting(int ordinal, Configuration configuration) {
        var member = member(ordinal);
        return new MemberAnswer(
                "uid",
                member.memberId(),
                member.incarnation(),
                State.VOTING,
                member.address(),
                configuration,
                100L,
                5,
                5,
                5,
                true,
                true,
                true,
                "1",
                false);
    }

    /** Returns a view of healthy nodes with these voters. Ordinal 0 is the leader. */
    public static ClusterView of(Wanted wanted, Configuration configuration) {
        var pods = configuration.members().stream()
                .map(member -> pod(member.ordinal(), voting(member.ordinal(), configuration)))
                .toList();
        return with(wanted, pods, pods.size());
    }

    public static ClusterView healthy(int voters, int wanted) {
        return of(
                wanted(wanted), configuration(IntStream.range(0, voters).boxed().toList()));
    }

    public static ClusterView with(Wanted wanted, List<PodView> pods, int replicas) {
        var claims = IntStream.range(0, replicas)
                .mapToObj(ordinal -> new ClaimView(
                        ordinal, "data-db-" + ordinal, "disk-" + ordinal, Instant.EPOCH, false, false, false))
                .toList();
        return new ClusterView(
                wanted,
                new PodSetView(replicas, "r1", true, 1, false, Instant.EPOCH),
                pods,
                claims,
                true,
                replicas,
                Recovery.NONE,
                null,
                CertificateStatus.INSECURE,
                NOW);
    }

    /** Returns the view with drained nodes, which are therefore not ready. */
    public static ClusterView drained(ClusterView view, int... ordinals) {
        var drained = view;
        for (int ordinal : ordinals) {
            drained = unready(
                    drained, ordinal, "r1", NOW, answer -> answer(answer, answer.leader(), answer.caughtUp(), true));
        }
        return drained;
    }

    /** Returns the view with a pod of that revision that is not ready since that time. Its node still answers. */
    public static ClusterView unready(
            ClusterView view, int ordinal, String revision, Instant since, UnaryOperator<MemberAnswer> change) {
        return change(view, ordinal, pod -> {
            var answer = Objects.requireNonNull(Objects.requireNonNull(pod).answer());
            return new PodView(
                    ordinal, pod.name(), pod.uid(), revision, false, false, true, since, change.apply(answer));
        });
    }

    /** Returns the answer with changed fields. */
    public static MemberAnswer answer(MemberAnswer answer, @Nullable Long leader, boolean caughtUp, boolean draining) {
        return new MemberAnswer(
                answer.clusterUid(),
                answer.memberId(),
                answer.incarnation(),
                answer.state(),
                answer.address(),
                answer.configuration(),
                leader,
                answer.acceptedIndex(),
                answer.decidedIndex(),
                answer.appliedIndex(),
                caughtUp,
                answer.bootstrapped(),
                answer.configurationConfirmed(),
                answer.version(),
                draining);
    }

    /** Returns the answer with an unconfirmed configuration. */
    public static MemberAnswer withoutConfirmation(MemberAnswer answer) {
        return new MemberAnswer(
                answer.clusterUid(),
                answer.memberId(),
                answer.incarnation(),
                answer.state(),
                answer.address(),
                answer.configuration(),
                answer.leader(),
                answer.acceptedIndex(),
                answer.decidedIndex(),
                answer.appliedIndex(),
                answer.caughtUp(),
                answer.bootstrapped(),
                false,
                answer.version(),
                answer.draining());
    }

    /** Returns the view with a changed pod, or without it if the change returns null. */
    public static ClusterView change(ClusterView view, int ordinal, UnaryOperator<@Nullable PodView> change) {
        List<PodView> pods = new ArrayList<>(view.pods());
        var before = view.pod(ordinal).orElse(null);
        pods.removeIf(pod -> pod.ordinal() == ordinal);
        var after = change.apply(before);
        if (after != null) {
            pods.add(after);
        }
        return new ClusterView(
                view.wanted(),
                view.podSet(),
                pods,
                view.claims(),
                view.initialized(),
                view.lastVoters(),
                view.recovery(),
                view.handOverRefusedAt(),
                view.certificates(),
                view.now());
    }
}
