package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.Prerequisites;
import io.omnisql.operator.dependent.desired.DesiredState;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.PodVersions;
import io.omnisql.operator.dependent.network.LastResortServices;
import io.omnisql.operator.dependent.network.MigrationNetworkPolicy;
import io.omnisql.operator.dependent.network.ReadWriteFallback;
import io.omnisql.operator.plan.backup.BackupReport;
import io.omnisql.operator.plan.backup.StandbyPlan;
import io.omnisql.operator.plan.gateway.GatewaysStatus;
import io.omnisql.operator.plan.gateway.GatewaysView;
import io.omnisql.operator.plan.migration.MigrationView;
import io.omnisql.operator.plan.model.Action;
import io.omnisql.operator.plan.readers.ReadersPlan;
import io.omnisql.operator.plan.upgrade.UpgradeView;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.reconcile.certificate.CertificateHolder;
import io.omnisql.operator.reconcile.kubernetes.ObjectApplier;
import io.omnisql.operator.reconcile.observe.Observation;
import io.omnisql.operator.reconcile.observe.ParameterCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What one reconciliation has observed and planned, and the Kubernetes objects that follow from it. */
record Reconciliation(
        OmniSqlCluster cluster,
        Observation observation,
        MigrationView migration,
        BackupReport backups,
        ParameterCheck parameters,
        UpgradeView upgrade,
        GatewaysView gateways,
        Action step) {

    /** The wanted state. Each call issues the certificates that are due. */
    DesiredState desired(ReconcilerParts parts) {
        boolean initialized =
                observation.view().initialized() || observation.view().voters().isPresent();
        int members = StandbyPlan.initialMembers(cluster.getSpec());
        return new DesiredState(
                cluster,
                parameters.accepted(),
                PodVersions.of(cluster, upgrade.version(), upgrade.upgrade().orElse(null)),
                parts.images(),
                pods().orElse(0),
                claimSize(observation.podSet()),
                initialized ? observation.initialMembers().orElse(members) : members,
                initialized,
                observation.credentials(),
                readers(),
                parts.certificates().after(CertificateHolder.of(cluster), observation.certificates()),
                observation.view().leaderPod().orElse(null),
                gateways.needObjects()
                        ? new DesiredState.Gateways(gateways.wanted(), gateways.image(), gateways.ready() > 0)
                        : null);
    }

    List<HasMetadata> wantedObjects(DesiredState desired) {
        var wanted = new ArrayList<>(ClusterObjects.of(desired));
        observation
                .view()
                .lastResortPod()
                .ifPresent(pod -> wanted.replaceAll(object -> LastResortServices.leadTo(pod, desired, object)));
        ReadWriteFallback.desired(desired, observation.followerAddresses()).ifPresent(wanted::add);
        if (!migration.oldPods(observation.view()).isEmpty()) {
            MigrationNetworkPolicy.desired(desired).ifPresent(wanted::add);
        }
        return wanted;
    }

    /** The planned step, or a wait if it depends on an object that is not as wanted. */
    Action stepAfter(ObjectApplier.Applied applied) {
        var names = Names.of(cluster);
        var podSet = observation.podSet();
        boolean podsCannotStart = podSet != null
                && applied.missed().stream().anyMatch(other -> new Prerequisites(names).needs(podSet, true, other));
        boolean waits = switch (step) {
            case Action.RenewPodSet _ -> !applied.canRecreate(names.cluster());
            case Action.KeepPods _, Action.Idle _ -> applied.misses(StatefulSet.class, names.cluster());
            case Action.RecordUpgrade _, Action.StartUpgrade _ -> podsCannotStart || applied.misses(StatefulSet.class);
            // A running node would restart from the old template, and again when the new one is accepted.
            case Action.DeletePod delete
            when delete.pod().ready() || delete.pod().answer() != null ->
                podsCannotStart || applied.misses(StatefulSet.class, names.cluster());
            default -> podsCannotStart;
        };
        if (waits) {
            return new Action.Await(
                    Action.Subject.REFUSAL,
                    "Kubernetes refuses an object that the pods need; the condition Reconciled has the cause");
        }
        if (applied.changed() && (step instanceof Action.RecordUpgrade || step instanceof Action.StartUpgrade)) {
            return new Action.Await(Action.Subject.PODS, "the pods must be up to date before the upgrade");
        }
        // A new StatefulSet would have the template that awaitsSecret holds back.
        return step instanceof Action.RenewPodSet
                        && observation.view().initialized()
                        && backups instanceof BackupReport.SecretUnusable(String why)
                ? new Action.Await(Action.Subject.PODS, why)
                : step;
    }

    /** How the gateways differ from their observation after these objects were applied. */
    GatewaysStatus.Change gatewaysAfter(ObjectApplier.Applied applied) {
        if (applied.misses(Deployment.class)
                || applied.misses(Service.class, Names.of(cluster).cluster())) {
            return GatewaysStatus.Change.REFUSED;
        }
        return applied.changes().stream().anyMatch(Deployment.class::isInstance)
                ? GatewaysStatus.Change.APPLIED
                : GatewaysStatus.Change.NONE;
    }

    private String claimSize(@Nullable StatefulSet podSet) {
        return Observation.claimSize(podSet)
                .orElse(VolumePlan.quantity(observation.volumes().templateBytes()));
    }

    private DesiredState.@Nullable Readers readers() {
        return ReadersPlan.pods(observation.view(), observation.readers())
                .map(pods -> new DesiredState.Readers(
                        pods,
                        claimSize(observation.readerSet()),
                        observation.readers().ready() > 0))
                .orElse(null);
    }

    /** Wanted number of pods; empty if the StatefulSet must not exist yet. */
    private Optional<Integer> pods() {
        return step instanceof Action.KeepPods keep
                ? Optional.of(keep.count())
                : Optional.ofNullable(observation.podSet())
                        .map(set -> set.getSpec().getReplicas());
    }

    /**
     * Whether the object must not be created or changed now. Pods cannot start without a certificate, so their template and settings
     * stay unchanged while none is available.
     */
    boolean stays(HasMetadata object) {
        boolean mayRun = !observation.view().certificates().lacking();
        var podSet = observation.view().podSet();
        boolean isReplaced = podSet != null && podSet.otherClass(); // Its volume claim template cannot be changed.
        boolean withPods = mayRun && !isReplaced && pods().isPresent();
        return (!withPods && object instanceof StatefulSet)
                || (!mayRun && (object instanceof ConfigMap || object instanceof Deployment))
                || awaitsSecret(object);
    }

    /**
     * Whether the object is the members' StatefulSet, and its new pods would not start for lack of a Secret of the backups. A change of the
     * number of pods goes ahead, so that the cluster can still be stopped.
     */
    private boolean awaitsSecret(HasMetadata object) {
        var existing = observation.podSet();
        return backups instanceof BackupReport.SecretUnusable
                && existing != null
                && object instanceof StatefulSet wanted
                && !ClusterObjects.isForReaders(wanted)
                && Objects.equals(
                        wanted.getSpec().getReplicas(), existing.getSpec().getReplicas());
    }
}
