package io.omnisql.operator.plan.gateway;

import io.omnisql.operator.api.GatewaySpec;
import io.omnisql.operator.api.OmniSqlClusterSpec;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The observed gateways.
 *
 * @param isGroup the cluster is a group of a sharded database, which gateways cannot serve
 * @param membersImage the node's image that the spec wants for the members
 * @param deployment null if it does not exist, or if the spec has no gateways
 * @param pods existing pods, including those that are terminating
 */
public record GatewaysView(
        OmniSqlClusterSpec spec,
        boolean isGroup,
        String membersImage,
        @Nullable Deployment deployment,
        int pods) {
    /**
     * The Deployment of the gateways.
     *
     * @param ready number of ready pods that are not terminating
     * @param upToDate its controller has processed the newest spec, and all those pods are of the newest template
     * @param wasAvailable all pods of its last rollout have been ready, although they may not be now
     */
    public record Deployment(String image, int ready, boolean upToDate, boolean wasAvailable) {}

    /** Number in the spec. */
    int specified() {
        return spec.gateway() == null ? 0 : spec.gateway().replicas();
    }

    /** Number of gateways that must run now. */
    public int wanted() {
        return spec.hibernate() || isGroup ? 0 : specified();
    }

    /** Number of gateways that take new clients. */
    public int ready() {
        return deployment == null || wanted() == 0 ? 0 : deployment.ready();
    }

    /** Whether gateways are wanted, or still run. One that stops keeps its clients for a long time. */
    public boolean needObjects() {
        return wanted() > 0 || pods > 0;
    }

    /**
     * The image in the spec, or else the one that the gateways have, so that an update of the members does not restart them. Gateways that
     * have not become ready follow the members, because their image may be the cause.
     */
    public String image() {
        return Optional.ofNullable(spec.gateway())
                .map(GatewaySpec::image)
                .or(() -> Optional.ofNullable(deployment)
                        .filter(found -> found.ready() > 0 || found.wasAvailable())
                        .map(Deployment::image))
                .orElse(membersImage);
    }

    /** Whether the Deployment has the wanted image, and has replaced all pods. */
    boolean areUpToDate() {
        return deployment != null && deployment.upToDate() && deployment.image().equals(image());
    }
}
