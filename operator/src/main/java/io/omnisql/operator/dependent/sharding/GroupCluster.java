package io.omnisql.operator.dependent.sharding;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.GroupTemplate;
import io.omnisql.operator.api.NetworkAccess;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.secret.RouterSecret;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The {@link OmniSqlCluster} of a group. It names only the fields of the template and of the network, so an administrator may set the
 * others, for example to fence a member or to recover from a lost quorum.
 */
public final class GroupCluster {
    /** Annotation with the {@link GroupStage}. */
    static final String STAGE = "omnisql.io/group-stage";

    private GroupCluster() {}

    /** The fields that the operator manages. */
    record Spec(@JsonUnwrapped GroupTemplate template, Network networkPolicy, Map<String, ?> services) {}

    /** Routers are the only clients. */
    record Network(boolean enabled, List<NetworkAccess.Client> clients) {}

    /** The cluster of the group with this number. */
    public static GenericKubernetesResource desired(DesiredRouters desired, int number, GroupStage stage) {
        var names = desired.names();
        var spec = new Spec(
                desired.template().forGroup(number, stage),
                network(desired),
                Map.of("readOnly", Map.of("enabled", false)));
        return new GenericKubernetesResourceBuilder()
                .withApiVersion(HasMetadata.getApiVersion(OmniSqlCluster.class))
                .withKind(HasMetadata.getKind(OmniSqlCluster.class))
                .withMetadata(new ObjectMetaBuilder(Metadata.owned(
                                desired.database(), names.group(number).cluster(), names.groupLabels()))
                        .addToAnnotations(STAGE, stage.name())
                        .addToAnnotations(RouterSecret.DIGEST, RouterSecret.digest(desired))
                        .build())
                .withAdditionalProperties(Map.of("spec", spec))
                .build();
    }

    private static Network network(DesiredRouters desired) {
        return new Network(
                desired.spec().networkPolicy().enabled(),
                List.of(new NetworkAccess.Client(desired.names().selector(), null)));
    }

    /** Whether the cluster is as {@link #desired} wants it. */
    public static boolean matches(OmniSqlCluster cluster, DesiredRouters desired, int number, GroupStage stage) {
        var wanted = desired(desired, number, stage).getMetadata();
        var found = cluster.getMetadata();
        var access = cluster.getSpec().networkPolicy();
        return GroupTemplate.of(cluster.getSpec()).equals(desired.template().forGroup(number, stage))
                && new Network(access.enabled(), access.clients()).equals(network(desired))
                && found.getOwnerReferences().containsAll(wanted.getOwnerReferences())
                && found.getLabels().entrySet().containsAll(wanted.getLabels().entrySet())
                && found.getAnnotations()
                        .entrySet()
                        .containsAll(wanted.getAnnotations().entrySet());
    }

    /** The stored stage. If it was lost, the routers may know the group, so it counts as joining. */
    public static GroupStage stageOf(OmniSqlCluster cluster) {
        String stored = cluster.getMetadata().getAnnotations().get(STAGE);
        return Stream.of(GroupStage.values())
                .filter(stage -> stage.name().equals(stored))
                .findFirst()
                .orElse(GroupStage.Joining);
    }
}
