package io.omnisql.operator.reconcile.observe;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.plan.status.Placement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the machines and zones of the pods from the endpoints of the peers' Service, because the operator may not read Nodes. */
public final class PlacementObserver {
    private PlacementObserver() {}

    /** Sends no request: Kubernetes gives an EndpointSlice the labels of its Service, so the cache has it. */
    public static Placement observe(Context<OmniSqlCluster> context) {
        String peers = Names.of(context.getPrimaryResource()).peers();
        var endpoints = context.getSecondaryResourcesAsStream(EndpointSlice.class)
                .filter(slice -> peers.equals(slice.getMetadata().getLabels().get("kubernetes.io/service-name")))
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints()))
                .flatMap(List::stream)
                .toList();
        return new Placement(byPod(endpoints, Endpoint::getNodeName), byPod(endpoints, Endpoint::getZone));
    }

    private static Map<String, String> byPod(List<Endpoint> endpoints, Function<Endpoint, @Nullable String> place) {
        Map<String, String> places = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            String name = place.apply(endpoint);
            if (name != null && endpoint.getTargetRef() != null) {
                places.put(endpoint.getTargetRef().getName(), name);
            }
        }
        return places;
    }
}
