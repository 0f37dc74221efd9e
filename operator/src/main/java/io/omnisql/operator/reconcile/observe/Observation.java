package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.omnisql.operator.dependent.desired.DesiredState.Credentials;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.NodeStatefulSet;
import io.omnisql.operator.plan.model.ClusterView;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.model.PodView;
import io.omnisql.operator.plan.readers.ReadersView;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.reconcile.admin.AdminCredentials;
import io.omnisql.operator.reconcile.admin.NodeAdminClient.Access;
import io.omnisql.operator.reconcile.certificate.CertificateObservation;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a cluster for the planner, and the Kubernetes objects from which it was derived.
 *
 * @param readiness by the UID of the pod
 */
public record Observation(
        ClusterView view,
        @Nullable StatefulSet podSet,
        List<Pod> pods,
        Map<String, NodeReadiness> readiness,
        ReadersView readers,
        @Nullable StatefulSet readerSet,
        Credentials credentials,
        CertificateObservation certificates,
        AdminCredentials pass,
        VolumePlan volumes) {
    /** Access to the admin API of the node in this pod; empty if it cannot be reached yet. */
    public Optional<Access> access(PodView view) {
        return address(view).flatMap(pass::at);
    }

    /** The IP addresses of the ready members other than the leader, except loopback addresses, which no Service may have. */
    public List<String> followerAddresses() {
        return view.pods().stream()
                .filter(pod -> pod.takesClients() && !view.isFormer(pod))
                .filter(pod -> !view.leaderPod().equals(Optional.of(pod.name())))
                .flatMap(pod -> address(pod).stream())
                .filter(address -> !InetAddress.ofLiteral(address).isLoopbackAddress())
                .toList();
    }

    private Optional<String> address(PodView view) {
        return pods.stream()
                .filter(pod -> pod.getMetadata().getUid().equals(view.uid()))
                .flatMap(pod -> Optional.ofNullable(pod.getStatus().getPodIP()).stream())
                .findFirst();
    }

    /** Access to the admin API of the leader; empty if none is known. */
    public Optional<Access> leader() {
        return view.voters()
                .flatMap(voters -> voters.leader().flatMap(voters::podOf))
                .flatMap(this::access);
    }

    /** What the node in the pod with this ordinal says about its readiness. */
    public NodeReadiness readinessOf(int ordinal) {
        return view.pod(ordinal).map(pod -> readiness.get(pod.uid())).orElse(NodeReadiness.UNKNOWN);
    }

    /** Volume size in an existing StatefulSet. */
    public static Optional<String> claimSize(@Nullable StatefulSet podSet) {
        return Optional.ofNullable(podSet).map(set -> requested(claim(set)).toString());
    }

    /** The volume claim template. */
    public static PersistentVolumeClaim claim(StatefulSet podSet) {
        return podSet.getSpec().getVolumeClaimTemplates().stream()
                .filter(claim -> claim.getMetadata().getName().equals(Names.VOLUME))
                .findFirst()
                .orElseThrow();
    }

    /** The requested size. The API server accepts no claim without it. */
    public static Quantity requested(PersistentVolumeClaim claim) {
        return Objects.requireNonNull(
                claim.getSpec().getResources().getRequests().get("storage"));
    }

    /** Number of initial members, from the annotation of the pod template or of a pod. */
    public Optional<Integer> initialMembers() {
        Stream<Map<String, String>> annotations = Stream.concat(
                Optional.ofNullable(podSet)
                        .map(set -> set.getSpec().getTemplate().getMetadata().getAnnotations())
                        .stream(),
                pods.stream().map(pod -> pod.getMetadata().getAnnotations()));
        return annotations
                .filter(found -> found != null && found.containsKey(NodeStatefulSet.INITIAL_MEMBERS))
                .map(found -> Integer.valueOf(found.get(NodeStatefulSet.INITIAL_MEMBERS)))
                .findFirst();
    }
}
