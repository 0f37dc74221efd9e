package io.omnisql.operator.reconcile.sharding;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.GroupStage;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlShardedDatabase;
import io.omnisql.operator.dependent.desired.DesiredRouters;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.desired.ShardedNames;
import io.omnisql.operator.dependent.secret.CertificateSecret;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
import io.omnisql.operator.dependent.sharding.AdoptedCluster;
import io.omnisql.operator.dependent.sharding.GroupCluster;
import io.omnisql.operator.plan.sharding.GroupRestore;
import io.omnisql.operator.plan.sharding.ShardingView;
import io.omnisql.operator.reconcile.kubernetes.GuardedApply;
import io.omnisql.operator.reconcile.kubernetes.Ownership;
import io.omnisql.operator.reconcile.kubernetes.SecretText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads, creates, changes and deletes the clusters of a sharded database's groups. It uses no cache, because it deletes volumes. */
public final class GroupClusters {
    private static final Pattern NUMBER = Pattern.compile("-g([1-9][0-9]?)$");

    private final KubernetesClient client;

    public GroupClusters(KubernetesClient client) {
        this.client = client;
    }

    /** The database's own clusters and that of {@code firstGroup}, by the numbers of their groups. */
    public Map<Integer, OmniSqlCluster> of(OmniSqlShardedDatabase database) {
        var names = ShardedNames.of(database);
        var clusters = new TreeMap<Integer, OmniSqlCluster>();
        var labelled = client.resources(OmniSqlCluster.class)
                .inNamespace(names.namespace())
                .withLabel(Names.INSTANCE, names.database());
        for (OmniSqlCluster cluster : labelled.list().getItems()) {
            numberOf(cluster.getMetadata().getName(), names)
                    .filter(_ -> Ownership.isOwn(cluster, database))
                    .ifPresent(number -> clusters.put(number, cluster));
        }
        if (names.firstGroup() != null) {
            clusters.computeIfAbsent(
                    1,
                    _ -> client.resources(OmniSqlCluster.class)
                            .inNamespace(names.namespace())
                            .withName(names.firstGroup())
                            .get());
        }
        return clusters;
    }

    private static Optional<Integer> numberOf(String cluster, ShardedNames names) {
        return NUMBER.matcher(cluster)
                .results()
                .map(found -> Integer.parseInt(found.group(1)))
                .filter(number -> names.group(number).cluster().equals(cluster))
                .findFirst();
    }

    /** The state of a group, for the planner. */
    public static ShardingView.Group view(OmniSqlCluster cluster) {
        return new ShardingView.Group(
                GroupCluster.stageOf(cluster),
                isObserved(cluster) && cluster.getStatus().holds(Condition.READY),
                GroupCluster.hasRestore(cluster)
                        ? GroupRestore.of(Optional.ofNullable(cluster.getStatus())
                                .flatMap(status -> status.condition(Condition.RESTORED)))
                        : new GroupRestore.None());
    }

    /** The names of the volume claims that groups other than these have left, and that Kubernetes does not delete. */
    public List<String> leftClaims(OmniSqlShardedDatabase database, Set<Integer> existing) {
        var names = ShardedNames.of(database);
        return client
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withLabel(Names.MANAGED_BY, Names.OPERATOR)
                .withLabel(Names.INSTANCE)
                .list()
                .getItems()
                .stream()
                .filter(claim -> !isDoomed(claim)
                        && numberOf(claim.getMetadata().getLabels().getOrDefault(Names.INSTANCE, ""), names)
                                .filter(number -> !existing.contains(number))
                                .isPresent())
                .map(claim -> claim.getMetadata().getName())
                .sorted()
                .toList();
    }

    private static boolean isObserved(OmniSqlCluster cluster) {
        return cluster.getStatus() != null
                && cluster.getMetadata()
                        .getGeneration()
                        .equals(cluster.getStatus().observedGeneration());
    }

    /** The certificate authorities that clients of these groups trust, in PEM. */
    public String authorities(OmniSqlShardedDatabase database, List<Integer> numbers) {
        return numbers.stream()
                .map(number ->
                        connection(ShardedNames.of(database).group(number)).get())
                .flatMap(secret -> SecretText.of(secret, CertificateSecret.AUTHORITIES).stream())
                .collect(Collectors.joining());
    }

    private Resource<Secret> connection(Names group) {
        return client.secrets().inNamespace(group.namespace()).withName(group.connection());
    }

    /** What {@link #follow} has done. */
    public sealed interface Result {
        /** The cluster is as wanted. */
        record Unchanged() implements Result {}

        /** The cluster was changed, or waits for Kubernetes. */
        record Changing() implements Result {}

        /** A foreign object, given by kind and name, has a name that the group needs. */
        record Taken(String object) implements Result {}
    }

    /** Brings the cluster of a group to this stage and to the template. {@code existing} is null if the group has none. */
    public Result follow(DesiredRouters desired, int number, GroupStage stage, @Nullable OmniSqlCluster existing) {
        var names = ShardedNames.of(desired.database()).group(number);
        var seen = existing != null
                ? existing
                : client.resources(OmniSqlCluster.class)
                        .inNamespace(names.namespace())
                        .withName(names.cluster())
                        .get();
        if (seen != null && !Ownership.isOwn(seen, desired.database())) {
            return Ownership.isOfFormer(seen, desired.database()) ? new Result.Changing() : taken(seen);
        }
        if (seen == null ? claims(names).stream().anyMatch(GroupClusters::isDoomed) : seen.isMarkedForDeletion()) {
            return new Result.Changing();
        }
        var wanted = GroupCluster.desired(desired, number, stage, seen);
        var obstacle = stage == GroupStage.Removed
                ? Optional.<Result>empty()
                : sharePassword(
                        names,
                        seen == null ? wanted : seen,
                        desired.credentials().ownerPassword());
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (seen == null || !GroupCluster.matches(seen, desired, number, stage)) {
            // A cluster that was not listed has lost its labels, and the plan does not know its stage.
            var next = seen == null || existing != null
                    ? wanted
                    : GroupCluster.desired(desired, number, GroupCluster.stageOf(seen), seen);
            GuardedApply.apply(client, next, seen, Names.OPERATOR);
            return new Result.Changing();
        }
        if (stage == GroupStage.Removed) {
            deleteWithVolumes(seen);
        }
        return new Result.Unchanged();
    }

    /** Brings the cluster of {@code firstGroup} to this stage. Only its metadata change. */
    public Result adopt(DesiredRouters desired, GroupStage stage, OmniSqlCluster cluster) {
        if (AdoptedCluster.metadata(cluster, desired, stage).equals(cluster.getMetadata())) {
            return new Result.Unchanged();
        }
        client.resource(cluster).accept(found -> found.setMetadata(AdoptedCluster.metadata(found, desired, stage)));
        return new Result.Changing();
    }

    private static Result taken(HasMetadata object) {
        return new Result.Taken(object.getKind() + " " + object.getMetadata().getName());
    }

    /** Whether Kubernetes deletes the claim with an earlier cluster. A new one must not start on it. */
    private static boolean isDoomed(PersistentVolumeClaim claim) {
        return claim.isMarkedForDeletion()
                || !claim.getMetadata().getOwnerReferences().isEmpty();
    }

    private List<PersistentVolumeClaim> claims(Names group) {
        return client.persistentVolumeClaims()
                .inNamespace(group.namespace())
                .withLabels(group.labels())
                .list()
                .getItems();
    }

    /** Writes the password to the cluster's Secret, as a person would. Returns a result if that Secret is not the cluster's. */
    private Optional<Result> sharePassword(Names group, HasMetadata cluster, String password) {
        var wanted = ConnectionSecret.initial(group, password);
        var secret = connection(group).get();
        if (secret == null) {
            client.resource(wanted).create();
        } else if (!Ownership.isOwn(secret, cluster)) {
            return Optional.of(Ownership.isOfFormer(secret, cluster) ? new Result.Changing() : taken(secret));
        } else if (!SecretText.of(secret, ConnectionSecret.PASSWORD).equals(Optional.of(password))) {
            client.resource(secret)
                    .edit(found -> found.edit().addToData(wanted.getData()).build());
        }
        return Optional.empty();
    }

    /** Waits until the cluster owns its claims and Secrets, so that Kubernetes deletes them whatever happens to the operator. */
    private void deleteWithVolumes(OmniSqlCluster cluster) {
        if (isObserved(cluster)
                && claims(Names.of(cluster)).stream().allMatch(claim -> claim.hasOwnerReferenceFor(cluster))) {
            client.resource(cluster)
                    .lockResourceVersion(cluster.getMetadata().getResourceVersion())
                    .delete();
        }
    }
}
