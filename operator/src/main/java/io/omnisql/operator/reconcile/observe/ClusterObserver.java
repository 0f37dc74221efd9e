package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.certificates.Pem;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.api.StorageSpec.Retention.Policy;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.backup.StandbyPlan;
import io.omnisql.operator.plan.model.ClaimView;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.MemberAnswer;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.PodSetView;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.model.Recovery;
import io.omnisql.operator.plan.model.Wanted;
import io.omnisql.operator.plan.readers.ReadersView;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.reconcile.admin.AdminCredentials;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.admin.NodeTrust;
import io.omnisql.operator.reconcile.certificate.CertificateHolder;
import io.omnisql.operator.reconcile.certificate.CertificateObservation;
import io.omnisql.operator.reconcile.certificate.CertificateObserver;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Observes a cluster. It reads pods, volume claims and StatefulSets directly from the API server and asks each node for its state. A
 * cache is not sufficient, because the operator may delete objects as a result.
 */
public final class ClusterObserver {
    private final KubernetesClient client;
    private final NodeAdminClient admin;
    private final Clock clock;
    private final CredentialsGenerator issuer;
    private final CertificateObserver certificates;

    public ClusterObserver(KubernetesClient client, NodeAdminClient admin, Clock clock) {
        this.client = client;
        this.admin = admin;
        this.clock = clock;
        this.issuer = new CredentialsGenerator(client);
        this.certificates = new CertificateObserver(client, clock);
    }

    /** Reads the cluster's objects, and asks its nodes for their state. */
    public Observation observe(OmniSqlCluster cluster, @Nullable Instant handOverRefusedAt) {
        var names = Names.of(cluster);
        var credentials = issuer.credentialsFor(cluster);
        var certified = certificates.observe(CertificateHolder.of(cluster));
        var pass = pass(cluster, credentials, certified);
        var podSet = podSet(cluster, names.cluster());
        var readerSet = podSet(cluster, names.readers());
        var pods = client.pods().inNamespace(names.namespace()).withLabels(names.labels()).list().getItems().stream()
                .filter(pod -> ordinal(names.cluster() + "-", pod.getMetadata().getName()) >= 0)
                .toList();
        var claims = client.persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withLabels(names.claimLabels())
                .list()
                .getItems();
        var asked = ask(pods, pass, admin::readiness);
        var answers = answers(ask(pods, pass, admin::observe));
        var readiness = answers(asked);
        answers.keySet()
                .removeIf(uid ->
                        readiness.getOrDefault(uid, NodeReadiness.UNKNOWN).isUnmigrated());
        var status = Objects.requireNonNullElseGet(cluster.getStatus(), OmniSqlClusterStatus::empty);
        var volumes = VolumeViews.of(cluster, claims, pods, readiness);
        var view = new ClusterView(
                wanted(cluster, volumes, exists(status, answers.values())),
                podSet == null ? null : podSet(cluster, podSet),
                pods.stream()
                        .map(pod ->
                                pod(names, pod, answers.get(pod.getMetadata().getUid()), readiness, podSet))
                        .toList(),
                claims.stream().flatMap(claim -> claim(names, claim).stream()).toList(),
                status.wasInitialized(),
                lastVoters(status),
                new Recovery(cluster.getSpec().recovery().forceNewCluster(), status.recovery()),
                handOverRefusedAt,
                certified.status(),
                clock.instant());
        var readers = readers(cluster, readerSet);
        return new Observation(
                view, podSet, pods, readiness, readers, readerSet, credentials, certified, pass, volumes);
    }

    private @Nullable StatefulSet podSet(OmniSqlCluster cluster, String name) {
        var found = client.apps()
                .statefulSets()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name);
        return Ownership.own(found, cluster).orElse(null);
    }

    /**
     * Number of pods that the last known voters need. Voters run in the first pods, except for the survivor of a recovery, which may
     * run in any pod.
     */
    private static int lastVoters(OmniSqlClusterStatus status) {
        Integer voters = status.wasInitialized() ? status.replicas() : null;
        var recovery = status.recovery();
        var survivor = recovery == null ? null : recovery.survivor();
        return voters == null ? 0 : voters > 1 || survivor == null ? voters : survivor.ordinal() + 1;
    }

    private static AdminCredentials pass(
            OmniSqlCluster cluster, Credentials credentials, CertificateObservation certified) {
        var names = Names.of(cluster);
        var current = certified.current();
        return new AdminCredentials(
                credentials.adminToken(),
                cluster.getSpec().tls().encrypted(),
                current == null ? null : new NodeTrust(Pem.text(current.authorities()), names.peerHost(names.pod(0))));
    }

    private static String revision(Pod pod) {
        return pod.getMetadata().getLabels().getOrDefault("controller-revision-hash", "");
    }

    /** Asks all nodes in parallel, so that several silent nodes cost only one timeout. The keys are the UIDs of the pods. */
    private static <T> Map<String, CompletableFuture<Optional<T>>> ask(
            List<Pod> pods, AdminCredentials pass, Function<Access, CompletableFuture<Optional<T>>> question) {
        Map<String, CompletableFuture<Optional<T>>> asked = new HashMap<>();
        for (Pod pod : pods) {
            String address = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
            if (address != null) {
                pass.at(address).ifPresent(access -> asked.put(pod.getMetadata().getUid(), question.apply(access)));
            }
        }
        return asked;
    }

    private static <T> Map<String, T> answers(Map<String, CompletableFuture<Optional<T>>> asked) {
        Map<String, T> answers = new HashMap<>();
        asked.forEach((uid, answer) -> answer.join().ifPresent(given -> answers.put(uid, given)));
        return answers;
    }

    private static boolean exists(OmniSqlClusterStatus status, Collection<MemberAnswer> answers) {
        return status.wasInitialized() || answers.stream().anyMatch(answer -> answer.configuration() != null);
    }

    private static Wanted wanted(OmniSqlCluster cluster, VolumePlan volumes, boolean exists) {
        var spec = cluster.getSpec();
        return new Wanted(
                exists ? spec.replicas() : StandbyPlan.initialMembers(spec),
                spec.paused(),
                spec.hibernate(),
                spec.storage().retention().whenScaled() == Policy.Retain,
                spec.recovery().autoReplace(),
                Duration.ofSeconds(spec.recovery().replaceAfterSeconds()),
                Duration.ofSeconds(spec.rollout().progressDeadlineSeconds()),
                volumes.templateBytes());
    }

    private static ReadersView readers(OmniSqlCluster cluster, @Nullable StatefulSet set) {
        int wanted = cluster.getSpec().readers().replicas();
        if (set == null) {
            return new ReadersView(wanted, null);
        }
        var status = Objects.requireNonNullElseGet(set.getStatus(), StatefulSetStatus::new);
        return new ReadersView(
                wanted,
                new ReadersView.PodSet(
                        Objects.requireNonNullElse(set.getSpec().getReplicas(), 1),
                        isSettled(set),
                        Objects.requireNonNullElse(status.getReplicas(), 0),
                        Objects.requireNonNullElse(status.getReadyReplicas(), 0),
                        Objects.requireNonNullElse(status.getUpdatedReplicas(), 0)));
    }

    private static boolean isSettled(StatefulSet set) {
        var status = set.getStatus();
        return status != null
                && Objects.equals(
                        status.getObservedGeneration(), set.getMetadata().getGeneration())
                && status.getUpdateRevision() != null;
    }

    private static PodSetView podSet(OmniSqlCluster cluster, StatefulSet set) {
        boolean settled = isSettled(set);
        long claimBytes = set.getSpec().getVolumeClaimTemplates().stream()
                .mapToLong(claim -> VolumeViews.bytes(Observation.requested(claim)))
                .max()
                .orElse(0);
        return new PodSetView(
                Objects.requireNonNullElse(set.getSpec().getReplicas(), 1),
                settled ? set.getStatus().getUpdateRevision() : "",
                settled,
                claimBytes,
                !Objects.equals(
                        Observation.claim(set).getSpec().getStorageClassName(),
                        cluster.getSpec().storage().storageClassName()),
                Instant.parse(set.getMetadata().getCreationTimestamp()));
    }

    private PodView pod(
            Names names,
            Pod pod,
            @Nullable MemberAnswer answer,
            Map<String, NodeReadiness> readiness,
            @Nullable StatefulSet set) {
        var metadata = pod.getMetadata();
        NodeReadiness node = readiness.getOrDefault(metadata.getUid(), NodeReadiness.UNKNOWN);
        // A sidecar that fails in all pods must not block the rollout of its correction. In a new pod it stops the
        // rollout.
        boolean awaitsCorrection = answer != null && isOutdated(pod, set) && PodDiagnosis.lacksOnlySidecar(pod);
        var ready = pod.getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals("Ready"))
                .findFirst();
        boolean serves = node.lacksLeader()
                || awaitsCorrection
                || ready.filter(condition -> condition.getStatus().equals("True"))
                        .isPresent();
        String since = metadata.getDeletionTimestamp() != null
                ? metadata.getDeletionTimestamp()
                : ready.map(condition -> condition.getLastTransitionTime()).orElse(metadata.getCreationTimestamp());
        return new PodView(
                ordinal(names.cluster() + "-", metadata.getName()),
                metadata.getName(),
                metadata.getUid(),
                revision(pod),
                serves && !node.isUnfit(isOutdated(pod, set)),
                metadata.getDeletionTimestamp() != null,
                pod.getSpec().getNodeName() != null,
                Instant.parse(since),
                answer,
                node.lacksLeader(),
                PodDiagnosis.missesRestart(pod, clock.instant()));
    }

    private static boolean isOutdated(Pod pod, @Nullable StatefulSet set) {
        return set != null
                && isSettled(set)
                && !revision(pod).equals(set.getStatus().getUpdateRevision());
    }

    private static Optional<ClaimView> claim(Names names, PersistentVolumeClaim claim) {
        var metadata = claim.getMetadata();
        int ordinal = ordinal(Names.VOLUME + "-" + names.cluster() + "-", metadata.getName());
        return ordinal < 0
                ? Optional.empty()
                : Optional.of(new ClaimView(
                        ordinal,
                        metadata.getName(),
                        metadata.getUid(),
                        Instant.parse(metadata.getCreationTimestamp()),
                        metadata.getDeletionTimestamp() != null,
                        claim.getSpec().getVolumeName() == null && isIn(claim, "Pending"),
                        isIn(claim, "Lost")));
    }

    private static boolean isIn(PersistentVolumeClaim claim, String phase) {
        return claim.getStatus() != null && phase.equals(claim.getStatus().getPhase());
    }

    /** The number after the prefix; -1 if there is none. */
    private static int ordinal(String prefix, String name) {
        String rest = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        return rest.matches("[0-9]{1,4}") ? Integer.parseInt(rest) : -1;
    }
}
