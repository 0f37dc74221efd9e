package io.omnisql.operator.dependent.sharding;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.omnisql.operator.api.BootstrapSpec;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.GroupTemplate;
import io.omnisql.operator.api.NetworkAccess;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Metadata;
import io.omnisql.operator.dependent.secret.RouterSecret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link OmniSqlCluster} of a group. It names only the fields of the template and of the network, so an administrator may set the
 * others, for example to fence a member or to recover from a lost quorum.
 */
public final class GroupCluster {
    /** Annotation with the {@link GroupStage}. */
    static final String STAGE = "omnisql.io/group-stage";

    /** Annotation of a cluster whose {@code spec.bootstrap} is that of the database, with the name of the restore point. */
    private static final String RESTORE_POINT = "omnisql.io/restore-point";

    private GroupCluster() {}

    /** The fields that the operator manages. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Spec(
            @JsonUnwrapped GroupTemplate template,
            Network networkPolicy,
            Map<String, ?> services,
            @Nullable BootstrapSpec bootstrap) {}

    /** Routers are the only clients. */
    record Network(boolean enabled, List<NetworkAccess.Client> clients) {}

    /** The cluster of the group with this number. {@code seen} is its present state; null if it has none. */
    public static GenericKubernetesResource desired(
            DesiredRouters desired, int number, GroupStage stage, @Nullable OmniSqlCluster seen) {
        var names = desired.names();
        var bootstrap = bootstrap(desired, number, seen);
        var spec = new Spec(
                desired.template().forGroup(number, stage),
                network(desired),
                Map.of("readOnly", Map.of("enabled", false)),
                bootstrap.orElse(null));
        return new GenericKubernetesResourceBuilder()
                .withApiVersion(HasMetadata.getApiVersion(OmniSqlCluster.class))
                .withKind(HasMetadata.getKind(OmniSqlCluster.class))
                .withMetadata(new ObjectMetaBuilder(Metadata.owned(
                                desired.database(), names.group(number).cluster(), names.groupLabels()))
                        .addToAnnotations(STAGE, stage.name())
                        .addToAnnotations(RouterSecret.DIGEST, RouterSecret.digest(desired))
                        .addToAnnotations(bootstrap
                                .map(BootstrapSpec::fromBackup)
                                .map(BootstrapSpec.FromBackup::targetName)
                                .map(point -> Map.of(RESTORE_POINT, point))
                                .orElse(Map.of()))
                        .build())
                .withAdditionalProperties(Map.of("spec", spec))
                .build();
    }

    /** Only a new cluster can get a restore. Corrections reach it until it has its data. */
    private static Optional<BootstrapSpec> bootstrap(
            DesiredRouters desired, int number, @Nullable OmniSqlCluster seen) {
        var source = desired.spec().bootstrap();
        if (source == null || !(seen == null ? desired.groups().restoresNew() : hasRestore(seen))) {
            return Optional.empty();
        }
        return seen != null && seen.getStatus() != null && seen.getStatus().wasInitialized()
                ? Optional.ofNullable(seen.getSpec().bootstrap())
                : Optional.of(source.forGroup(number));
    }

    /** Whether the cluster is meant to begin with the database's backup. */
    public static boolean hasRestore(OmniSqlCluster cluster) {
        return cluster.getMetadata().getAnnotations().containsKey(RESTORE_POINT);
    }

    private static Network network(DesiredRouters desired) {
        return new Network(
                desired.spec().networkPolicy().enabled(),
                List.of(new NetworkAccess.Client(desired.names().selector(), null)));
    }

    /** Whether the cluster is as {@link #desired} wants it. */
    public static boolean matches(OmniSqlCluster cluster, DesiredRouters desired, int number, GroupStage stage) {
        var wanted = desired(desired, number, stage, cluster).getMetadata();
        var found = cluster.getMetadata();
        var access = cluster.getSpec().networkPolicy();
        return GroupTemplate.of(cluster.getSpec()).equals(desired.template().forGroup(number, stage))
                && new Network(access.enabled(), access.clients()).equals(network(desired))
                && bootstrap(desired, number, cluster)
                        .map(bootstrap -> bootstrap.equals(cluster.getSpec().bootstrap()))
                        .orElse(!hasRestore(cluster))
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
