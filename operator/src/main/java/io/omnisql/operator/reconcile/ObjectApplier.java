package io.omnisql.operator.reconcile;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.SSABasedGenericKubernetesResourceMatcher;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.ClaimMetadata;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.ConnectionSecret;
import io.omnisql.operator.dependent.Names;
import io.omnisql.operator.dependent.Prerequisites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Applies the generated objects by server-side apply. It sends only objects that differ and only the fields that the operator manages.
 * Foreign objects with the same names are neither changed nor deleted. While a name of a member object is taken, no object of the
 * cluster is changed. An object that Kubernetes refuses delays only those that need it.
 */
public final class ObjectApplier {
    /** Kinds of the generated objects. */
    static final List<Class<? extends HasMetadata>> KINDS = List.of(
            ServiceAccount.class,
            Secret.class,
            ConfigMap.class,
            Service.class,
            EndpointSlice.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class,
            StatefulSet.class);

    private static final Logger LOG = Logger.getLogger(ObjectApplier.class);

    private final KubernetesClient client;

    ObjectApplier(KubernetesClient client) {
        this.client = client;
    }

    /**
     * The result of an apply.
     *
     * @param changed at least one object was applied
     * @param foreign kinds and names of foreign objects that have wanted names, except those of a former cluster of the same name
     * @param blocked no object was changed because of a conflict; if false, conflicts affect only the objects of read replicas
     * @param missed the wanted objects that were refused, or that need a refused one
     */
    record Applied(boolean changed, List<String> foreign, boolean blocked, List<HasMetadata> missed) {
        boolean misses(Class<? extends HasMetadata> kind) {
            return missed.stream().anyMatch(kind::isInstance);
        }

        boolean misses(Class<? extends HasMetadata> kind, String name) {
            return missed.stream()
                    .anyMatch(object -> kind.isInstance(object)
                            && object.getMetadata().getName().equals(name));
        }

        /** Whether the StatefulSet with this name could be created again after its deletion. */
        boolean canRecreate(String podSet) {
            return !misses(StatefulSet.class, podSet) && !misses(NetworkPolicy.class);
        }
    }

    /**
     * Applies the wanted objects and deletes owned objects of the same kinds that are no longer wanted.
     *
     * @param unchanged selects objects that must not be created or changed now
     */
    Applied apply(List<HasMetadata> wanted, Predicate<HasMetadata> unchanged, Context<?> context, Refusals refusals) {
        var applied = apply(wanted.stream().filter(unchanged.negate()).toList(), context, refusals);
        boolean keepsOldPods = applied.missed().stream().anyMatch(Prerequisites::hasPods);
        if (!applied.blocked()) {
            KINDS.forEach(kind -> context.getSecondaryResourcesAsStream(kind)
                    .filter(existing -> isOwned(existing, context.getPrimaryResource()))
                    .filter(existing -> wanted.stream().noneMatch(object -> isSame(object, existing)))
                    .filter(existing -> !keepsOldPods || !servesPods(existing))
                    .forEach(existing -> refusals.attempt(() -> remove(existing, context.getPrimaryResource()))));
        }
        return applied;
    }

    /** Applies the wanted objects and deletes none. */
    Applied apply(List<HasMetadata> wanted, Context<?> context, Refusals refusals) {
        List<String> foreign = new ArrayList<>();
        boolean blocked = false;
        boolean readersBlocked = false;
        for (HasMetadata object : wanted) {
            var found = foreign(object, context);
            found.stream()
                    .filter(other -> !Ownership.isOfFormer(other, context.getPrimaryResource()))
                    .forEach(other -> foreign.add(
                            other.getKind() + " " + other.getMetadata().getName()));
            readersBlocked |= !found.isEmpty();
            blocked |= !found.isEmpty() && !ClusterObjects.isForReaders(object);
        }
        if (blocked) {
            return new Applied(false, foreign, true, List.of());
        }
        var free = readersBlocked
                ? wanted.stream()
                        .filter(object -> !ClusterObjects.isForReaders(object))
                        .toList()
                : wanted;
        return applyEach(free, foreign, context, refusals);
    }

    /** Gives the volume claims of the cluster the labels and annotations of its spec. */
    void applyClaimMetadata(OmniSqlCluster cluster, Context<?> context, Refusals refusals) {
        var wanted = cluster.getSpec().storage().claimMetadata();
        context.getSecondaryResourcesAsStream(PersistentVolumeClaim.class)
                .filter(claim -> !claim.isMarkedForDeletion())
                .forEach(claim -> ClaimMetadata.change(claim, wanted)
                        .ifPresent(change -> refusals.attempt(
                                () -> GuardedApply.apply(client, change, claim, ClaimMetadata.MANAGER))));
    }

    private Applied applyEach(List<HasMetadata> wanted, List<String> foreign, Context<?> context, Refusals refusals) {
        var prerequisites = new Prerequisites(Names.of(context.getPrimaryResource()));
        List<HasMetadata> missed = new ArrayList<>();
        boolean changed = false;
        for (HasMetadata object : wanted) {
            HasMetadata found = existing(object.getClass(), object.getMetadata().getName(), context)
                    .orElse(null);
            if (missed.stream()
                    .anyMatch(other -> prerequisites.needs(object, found != null, other)
                            || Prerequisites.configuresPodsThatNeed(object, other, wanted))) {
                missed.add(object);
            } else if (found == null || isDue(object, found, context)) {
                if (refusals.attempt(() -> applyOne(object, found, context))) {
                    changed = true;
                } else {
                    missed.add(object);
                }
            }
        }
        return new Applied(changed, foreign, false, missed);
    }

    private static boolean servesPods(HasMetadata object) {
        return object instanceof Secret || object instanceof ConfigMap || object instanceof NetworkPolicy;
    }

    /** Foreign objects that have the name of the wanted object, or the name of a volume claim that its next pods would use. */
    private List<HasMetadata> foreign(HasMetadata wanted, Context<?> context) {
        var cluster = context.getPrimaryResource();
        var existing = existing(wanted.getClass(), wanted.getMetadata().getName(), context);
        if (existing.isPresent() && !Ownership.isOwn(existing.get(), cluster)) {
            return List.of(existing.get());
        }
        return wanted instanceof StatefulSet podSet
                ? claims(podSet, existing.map(StatefulSet.class::cast), context)
                        .filter(claim -> !Ownership.isOwnClaim(claim, cluster))
                        .<HasMetadata>map(claim -> claim)
                        .toList()
                : List.of();
    }

    /** Existing volume claims with the names that the StatefulSet will use for its next pods. */
    private Stream<PersistentVolumeClaim> claims(
            StatefulSet wanted, Optional<StatefulSet> existing, Context<?> context) {
        int pods = existing.map(found -> found.getSpec().getReplicas()).orElse(0);
        String prefix = "%s-%s-".formatted(Names.VOLUME, wanted.getMetadata().getName());
        return IntStream.range(pods, wanted.getSpec().getReplicas())
                .mapToObj(ordinal -> existing(PersistentVolumeClaim.class, prefix + ordinal, context))
                .flatMap(Optional::stream);
    }

    /**
     * The object with this name. The cache contains only objects with the label of the operator; others are read from the API server.
     */
    private <T extends HasMetadata> Optional<T> existing(Class<T> kind, String name, Context<?> context) {
        return context.getSecondaryResourcesAsStream(kind)
                .filter(found -> found.getMetadata().getName().equals(name))
                .findFirst()
                .or(() -> Optional.ofNullable(client.resources(kind)
                        .inNamespace(context.getPrimaryResource().getMetadata().getNamespace())
                        .withName(name)
                        .get()));
    }

    /** A password that a person has just changed is not overwritten: the next reconciliation reads it. */
    private static boolean isDue(HasMetadata wanted, HasMetadata existing, Context<?> context) {
        return !matches(existing, wanted, context) && !ConnectionSecret.isOvertaken(wanted, existing);
    }

    private void applyOne(HasMetadata object, @Nullable HasMetadata existing, Context<?> context) {
        String manager = context.getControllerConfiguration().fieldManager();
        GuardedApply.apply(client, object, existing, manager);
        LOG.debugf(
                "Object applied: kind=%s namespace=%s name=%s",
                object.getKind(),
                object.getMetadata().getNamespace(),
                object.getMetadata().getName());
    }

    private static <T extends HasMetadata> boolean matches(T existing, T object, Context<?> context) {
        return SSABasedGenericKubernetesResourceMatcher.<T>getInstance().matches(existing, object, context);
    }

    /** Whether the cluster owns the object. Secrets that are kept with the volumes have no owner, so they are not deleted here. */
    private static boolean isOwned(HasMetadata existing, HasMetadata cluster) {
        return existing.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getUid().equals(cluster.getMetadata().getUid()));
    }

    private static boolean isSame(HasMetadata one, HasMetadata other) {
        return one.getClass() == other.getClass()
                && one.getMetadata().getName().equals(other.getMetadata().getName());
    }

    /** Whether the StatefulSet has no pods. One with pods is never deleted just because it is no longer wanted. */
    private static boolean isEmpty(StatefulSet podSet) {
        return Integer.valueOf(0).equals(podSet.getSpec().getReplicas())
                && podSet.getStatus() != null
                && Integer.valueOf(0).equals(podSet.getStatus().getReplicas());
    }

    private void remove(HasMetadata object, HasMetadata cluster) {
        if (!(object instanceof StatefulSet podSet) || isEmpty(podSet)) {
            Ownership.deleteOwn(client, client.resource(object), cluster);
        }
    }
}
