package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.model.NodeReadiness;
import io.omnisql.operator.plan.volume.VolumePlan;
import io.omnisql.operator.plan.volume.VolumeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts the spec and the volume claims to the values from which their size is planned. */
public final class VolumeViews {
    private static final Set<String> FAILURES = Set.of("ControllerResizeError", "NodeResizeError");

    private VolumeViews() {}

    /**
     * The plan for the bound claims of the wanted nodes. Kubernetes expands no unbound claim.
     *
     * @param readiness by the UID of the pod
     */
    static VolumePlan of(
            OmniSqlCluster cluster,
            List<PersistentVolumeClaim> claims,
            List<Pod> pods,
            Map<String, NodeReadiness> readiness) {
        var spec = cluster.getSpec();
        var names = Names.of(cluster);
        Map<String, NodeReadiness> members = new HashMap<>();
        IntStream.range(0, spec.replicas())
                .forEach(ordinal -> members.put(claimOf(names.pod(ordinal)), NodeReadiness.UNKNOWN));
        pods.forEach(pod -> members.put(
                claimOf(pod.getMetadata().getName()),
                readiness.getOrDefault(pod.getMetadata().getUid(), NodeReadiness.UNKNOWN)));
        var volumes = claims.stream()
                .filter(claim -> !claim.isMarkedForDeletion()
                        && claim.getStatus() != null
                        && "Bound".equals(claim.getStatus().getPhase()))
                .map(claim -> volume(claim, members.get(claim.getMetadata().getName())))
                .filter(volume -> volume.ofMember() || volume.name().startsWith(claimOf(names.readers() + "-")))
                .toList();
        var auto = spec.storage().autoGrow();
        var growth = auto == null
                ? null
                : new VolumePlan.Growth(bytes(new Quantity(auto.limit())), auto.thresholdPercent(), auto.stepPercent());
        return new VolumePlan(bytes(new Quantity(spec.storage().size())), growth, volumes);
    }

    /** A quantity of storage in bytes. */
    public static long bytes(Quantity quantity) {
        return Quantity.getAmountInBytes(quantity).longValue();
    }

    private static String claimOf(String pod) {
        return Names.VOLUME + "-" + pod;
    }

    private static VolumeView volume(PersistentVolumeClaim claim, @Nullable NodeReadiness member) {
        var request = Observation.requested(claim);
        long capacity = bytes(claim.getStatus().getCapacity().getOrDefault("storage", request));
        String failure = claim.getStatus().getConditions().stream()
                .filter(condition -> FAILURES.contains(condition.getType()) && capacity < bytes(request))
                .map(condition -> PodDiagnosis.shortened(condition.getMessage()))
                .findFirst()
                .orElse(null);
        return new VolumeView(
                claim.getMetadata().getName(),
                member != null,
                bytes(request),
                capacity,
                failure,
                member == null ? null : member.space());
    }
}
