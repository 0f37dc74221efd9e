package io.omnisql.operator.reconcile.execute;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.admin.NodeRefusal;
import io.omnisql.operator.reconcile.admin.RecoveryRefusal;
import io.omnisql.operator.reconcile.observe.Observation;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Executes the planned action. Before it deletes an object, it checks that the object is still the observed one. */
public final class ActionExecutor {
    /** For longer than the planner asks for; the cluster may be deleted in the meantime. */
    private static final Duration REMEMBERED = Duration.ofHours(1);

    private final KubernetesClient client;
    private final NodeAdminClient admin;
    private final Clock clock;
    private final Map<String, Instant> refusedHandOvers = new ConcurrentHashMap<>();

    public ActionExecutor(KubernetesClient client, NodeAdminClient admin, Clock clock) {
        this.client = client;
        this.admin = admin;
        this.clock = clock;
    }

    /** When a transfer of leadership in this cluster last failed; null if none did. */
    public @Nullable Instant handOverRefusedAt(OmniSqlCluster cluster) {
        return refusedHandOvers.get(cluster.getMetadata().getUid());
    }

    /** Executes the action. Throws {@link NodeRefusal} if a node does not confirm it. */
    public void execute(OmniSqlCluster cluster, Observation observation, Action action) throws NodeRefusal {
        var names = Names.of(cluster);
        switch (action) {
            case Action.Idle idle -> {}
            case Action.Await await -> {}
            case Action.KeepPods keep -> {} // Already done: the StatefulSet was applied.
            case Action.DeletePod delete -> deletePod(names, delete);
            case Action.DeleteClaim delete ->
                deleteSeen(
                        client.persistentVolumeClaims()
                                .inNamespace(names.namespace())
                                .withName(delete.claim().name()),
                        delete.claim().uid());

            case Action.RenewPodSet renew -> orphanPods(observation);
            case Action.Join join ->
                admin.join(access(observation, join.pod()), join.clusterUid(), join.memberId(), join.members());
            case Action.Promote promote -> admin.promote(access(observation, promote.pod()), promote.force());
            case Action.RecordUpgrade _ -> {} // The status records it.
            case Action.StartUpgrade start ->
                admin.upgrade(
                        access(observation, start.leader()),
                        start.upgrade().to(),
                        Boolean.TRUE.equals(cluster.getSpec().postgresql().keepLexemes()));
            case Action.RollBackUpgrade back -> admin.rollBackUpgrade(access(observation, back.via()));
            case Action.FinishUpgrade finish -> admin.finishUpgrade(access(observation, finish.via()));
            case Action.Retire retire -> admin.retire(access(observation, retire.pod()));
            case Action.Drain drain -> admin.drain(access(observation, drain.pod()), drain.drain());
            case Action.HandOver handOver -> handOver(cluster, observation, handOver);
            case Action.ChooseSurvivor choice -> {} // The status records the choice.
            case Action.Recover recover -> recover(observation, recover);
            case Action.Reconfigure change ->
                admin.reconfigure(
                        access(observation, change.via()), change.expectedConfigurationId(), change.members());
        }
    }

    private static Access access(Observation observation, PodView pod) throws NodeRefusal {
        return observation.access(pod).orElseThrow(() -> new NodeRefusal(pod.name() + " has no address"));
    }

    private void deletePod(Names names, Action.DeletePod delete) {
        var pod = client.pods()
                .inNamespace(names.namespace())
                .withName(delete.pod().name());
        if (delete.byForce()) {
            var live = pod.get();
            if (live != null && live.getMetadata().getUid().equals(delete.pod().uid())) {
                pod.withGracePeriod(0).delete();
            }
            return;
        }
        deleteSeen(pod, delete.pod().uid());
    }

    private <T extends HasMetadata> void deleteSeen(Resource<T> resource, String uid) {
        var live = resource.get();
        if (live == null
                || !live.getMetadata().getUid().equals(uid)
                || live.getMetadata().getDeletionTimestamp() != null) {
            return; // It is deleted, terminating, or replaced by another object with the same name.
        }
        client.resource(live)
                .lockResourceVersion(live.getMetadata().getResourceVersion())
                .delete();
    }

    private void orphanPods(Observation observation) {
        if (observation.podSet() != null) {
            client.resource(observation.podSet())
                    .withPropagationPolicy(DeletionPropagation.ORPHAN)
                    .delete();
        }
    }

    /**
     * If the node refuses with a conflict, the order is finished. A repeated request could succeed later, when the quorum is only
     * briefly unreachable.
     */
    private void recover(Observation observation, Action.Recover recover) throws NodeRefusal {
        try {
            admin.recoverFromQuorumLoss(access(observation, recover.pod()), recover.clusterUid());
        } catch (NodeRefusal refusal) {
            throw refusal.isConflict() ? new RecoveryRefusal(refusal) : refusal;
        }
    }

    /** Records a failed transfer of leadership. The next step then continues without a transfer, at the cost of an election. */
    private void handOver(OmniSqlCluster cluster, Observation observation, Action.HandOver handOver)
            throws NodeRefusal {
        try {
            admin.handOver(access(observation, handOver.via()), handOver.memberId());
        } catch (NodeRefusal refusal) {
            if (refusal.isConflict()) { // The leader has data that would be lost, so no step may go on without the
                // transfer.
                throw refusal;
            }
            var forgotten = clock.instant().minus(REMEMBERED);
            refusedHandOvers.values().removeIf(at -> at.isBefore(forgotten));
            refusedHandOvers.put(cluster.getMetadata().getUid(), clock.instant());
            throw refusal;
        }
    }
}
