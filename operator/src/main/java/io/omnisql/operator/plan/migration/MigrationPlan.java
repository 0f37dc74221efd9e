package io.omnisql.operator.plan.migration;

import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.Action.Await;
import io.omnisql.operator.plan.model.Action.DeletePod;
import io.omnisql.operator.plan.model.Action.Drain;
import io.omnisql.operator.plan.model.Action.Subject;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.NodeReadiness.Engine;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Voters;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the upgrade of a cluster whose nodes run the old engine. Old and new nodes refuse each other, so it is no rolling update.
 *
 * <p>The name of an image does not tell its engine. So {@code RolloutPlan} replaces one follower as usual, while the others serve. Only if
 * its new node waits for the migration, this plan drains the old nodes and replaces them without waiting for readiness. The new nodes
 * need one volume with all decided entries applied, so the leader stops last, when no further entry can be decided.
 *
 * <p>Each step follows from the observed state alone. Meanwhile no later rule applies: a migrating node must not be repaired.
 */
public final class MigrationPlan {
    private MigrationPlan() {}

    /** The next action; empty if this plan has nothing to do. */
    public static Optional<Action> next(ClusterView view, MigrationView migration) {
        var refused = migration.pods(view, Engine.REFUSED);
        var migrating = migration.pods(view, Engine.MIGRATING);
        var superseded = Stream.concat(refused.stream(), migrating.stream())
                .filter(view::isOutdated)
                .findFirst();
        if (superseded.isPresent()) { // The way back, or to corrected images. A migration survives the stop of a node.
            return superseded.map(pod -> new DeletePod(
                    pod, false, pod.name() + " has not migrated and is recreated from the newest template"));
        }
        if (!refused.isEmpty()) {
            return Optional.of(
                    undrain(view.pods())
                            .orElseGet(
                                    () -> await(
                                            report(migration, refused.getFirst())
                                                    + " To go back, set spec.images.node and spec.images.postgres to the images of the old release")));
        }
        var old = migration.oldPods(view);
        return old.isEmpty()
                ? migrating.stream().findFirst().map(pod -> await(report(migration, pod)))
                : Optional.of(stop(view, migration, old));
    }

    private static String report(MigrationView migration, PodView pod) {
        return pod.name() + ": " + migration.of(pod).problem();
    }

    private static Action stop(ClusterView view, MigrationView migration, List<PodView> old) {
        var staying = old.stream().filter(pod -> !pod.terminating()).toList();
        var broken = staying.stream()
                .filter(pod -> pod.answer() == null && !pod.ready())
                .filter(pod -> view.isOlderThan(pod, view.wanted().progressDeadline()))
                .findFirst();
        if (broken.isPresent()) {
            return replace(broken.get());
        }
        return view.voters()
                .filter(voters -> canBeQuorum(voters, staying))
                .map(voters -> withQuorum(voters, migration.prepared(), staying))
                .orElseGet(() -> withoutQuorum(old));
    }

    private static boolean canBeQuorum(Voters voters, List<PodView> pods) {
        return pods.stream().filter(pod -> voters.at(pod.ordinal()).isPresent()).count()
                >= voters.configuration().majority();
    }

    private static Action withQuorum(Voters voters, PreparedTransactions prepared, List<PodView> old) {
        var leader = voters.leader().flatMap(voters::podOf).filter(old::contains);
        if (leader.isEmpty() || !voters.areInNewestConfiguration()) {
            return await("the old nodes must have a leader and agree on their members before the migration");
        }
        return switch (prepared) {
            case PreparedTransactions.None _ -> drainAndReplace(leader.get(), old);
            case PreparedTransactions.Open(long count) ->
                undrain(old)
                        .orElseGet(() -> await(
                                "the migration waits for open prepared transactions: %d. Find them in pg_prepared_xacts, and end them by COMMIT PREPARED or ROLLBACK PREPARED"
                                        .formatted(count)));
            case PreparedTransactions.Unknown(String why) ->
                await(
                        "the migration waits, because the operator cannot read pg_prepared_xacts over HTTP: %s. If that view is empty, you can delete the old pods yourself"
                                .formatted(why));
        };
    }

    private static Action drainAndReplace(PodView leader, List<PodView> old) {
        var leaderLast =
                old.stream().sorted(Comparator.comparing(leader::equals)).toList();
        var serving = leaderLast.stream()
                .filter(pod -> pod.answer() != null && !pod.isDraining())
                .findFirst();
        var log = answer(leader);
        if (serving.isPresent() && log.caughtUp()) {
            return new Drain(serving.get(), true, serving.get().name() + " ends its sessions before the migration");
        }
        return serving.isEmpty() && log.appliedIndex() >= log.acceptedIndex()
                ? replace(leaderLast.getFirst())
                : awaitApply(leader);
    }

    /** No further entry can be decided. The node that knows most decided entries applies them, and stops last. */
    private static Action withoutQuorum(List<PodView> old) {
        var changing = old.stream()
                .filter(pod -> pod.terminating() == (pod.answer() != null))
                .findFirst();
        if (changing.isPresent()) {
            String what = changing.get().terminating() ? "has stopped" : "answers";
            return await("the migration waits until the old node in %s %s"
                    .formatted(changing.get().name(), what));
        }
        var byProgress = old.stream()
                .filter(pod -> !pod.terminating())
                .sorted(Comparator.comparingLong((PodView pod) -> answer(pod).decidedIndex())
                        .thenComparingLong(pod -> answer(pod).appliedIndex())
                        .thenComparing(pod ->
                                Objects.equals(answer(pod).leader(), answer(pod).memberId())))
                .toList();
        if (byProgress.isEmpty()) {
            return await("the old pods terminate");
        }
        var log = answer(byProgress.getLast());
        return log.appliedIndex() >= log.decidedIndex()
                ? replace(byProgress.getFirst())
                : awaitApply(byProgress.getLast());
    }

    private static Optional<Action> undrain(List<PodView> pods) {
        return pods.stream()
                .filter(pod -> pod.isDraining() && !pod.terminating())
                .findFirst()
                .map(pod -> new Drain(pod, false, pod.name() + " accepts clients again, because the migration waits"));
    }

    private static MemberAnswer answer(PodView pod) {
        return Objects.requireNonNull(pod.answer());
    }

    private static Action replace(PodView pod) {
        return new DeletePod(pod, false, pod.name() + " runs the old engine and is recreated from the newest template");
    }

    private static Action awaitApply(PodView pod) {
        return await("the migration waits until the old node in %s has applied its log".formatted(pod.name()));
    }

    private static Action await(String why) {
        return new Await(Subject.MIGRATION, why);
    }
}
