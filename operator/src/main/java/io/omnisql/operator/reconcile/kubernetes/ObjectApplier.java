package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.SSABasedGenericKubernetesResourceMatcher;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.dependent.ClusterObjects;
import io.omnisql.operator.dependent.Prerequisites;
import io.omnisql.operator.dependent.StartSettings;
import io.omnisql.operator.dependent.desired.Names;
import io.omnisql.operator.dependent.node.ClaimMetadata;
import io.omnisql.operator.dependent.secret.ConnectionSecret;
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
    public static final List<Class<? extends HasMetadata>> KINDS = List.of(
            ServiceAccount.class,
            Secret.class,
            ConfigMap.class,
            Service.class,
            EndpointSlice.class,
            PodDisruptionBudget.class,
            NetworkPolicy.class,
            StatefulSet.class,
            Deployment.class);

    private static final Logger LOG = Logger.getLogger(ObjectApplier.class);

    private final KubernetesClient client;

    public ObjectApplier(KubernetesClient client) {
        this.client = client;
    }

    /**
     * The result of an apply.
     *
     * @param changes the objects that were created or changed
     * @param foreign kinds and names of foreign objects that have wanted names, except those of a former cluster of the same name
     * @param blocked no object was changed because of a conflict; if false, conflicts affect only the objects of read replicas or gateways
     * @param missed the wanted objects that were refused, or that need a refused one
     */
    public record Applied(List<HasMetadata> changes, List<String> foreign, boolean blocked, List<HasMetadata> missed) {
        /** Whether at least one object was created or changed. */
        public boolean changed() {
            return !changes.isEmpty();
        }

        /** Whether an object of this kind was not applied. */
        public boolean misses(Class<? extends HasMetadata> kind) {
            return missed.stream().anyMatch(kind::isInstance);
        }

        /** Whether the object with this kind and name was not applied. */
        public boolean misses(Class<? extends HasMetadata> kind, String name) {
            return missed.stream()
                    .anyMatch(object -> kind.isInstance(object)
                            && object.getMetadata().getName().equals(name));
        }

        /** Whether the StatefulSet with this name could be created again after its deletion. */
        public boolean canRecreate(String podSet) {
            return !misses(StatefulSet.class, podSet) && !misses(NetworkPolicy.class);
        }
    }

    /**
     * Applies the wanted objects and deletes owned objects of the same kinds that are no longer wanted.
     *
     * @param unchanged selects objects that must not be created or changed now
     */
    public Applied apply(
            List<HasMetadata> wanted, Predicate<HasMetadata> unchanged, Context<?> context, Refusals refusals) {
        var applied = applyUnlessForeign(wanted, unchanged, context, refusals);
        if (!applied.blocked()) {
            new ObjectRemover(client, context, refusals).removeAllBut(wanted, applied);
        }
        return applied;
    }

    /** Applies the wanted objects and deletes none. */
    public Applied apply(List<HasMetadata> wanted, Context<?> context, Refusals refusals) {
        return applyUnlessForeign(wanted, _ -> false, context, refusals);
    }

    private Applied applyUnlessForeign(
            List<HasMetadata> wanted, Predicate<HasMetadata> unchanged, Context<?> context, Refusals refusals) {
        List<String> foreign = new ArrayList<>();
        boolean blocked = false;
        boolean readersBlocked = false;
        boolean gatewaysBlocked = false;
        for (HasMetadata object : wanted) {
            List<HasMetadata> found = unchanged.test(object) ? List.of() : foreign(object, context);
            found.stream()
                    .filter(other -> !Ownership.isOfFormer(other, context.getPrimaryResource()))
                    .forEach(other -> foreign.add(
                            other.getKind() + " " + other.getMetadata().getName()));
            if (!found.isEmpty()) {
                readersBlocked |= ClusterObjects.isForReaders(object);
                gatewaysBlocked |= ClusterObjects.isForGateways(object);
                blocked |= !ClusterObjects.isForReaders(object) && !ClusterObjects.isForGateways(object);
            }
        }
        if (blocked) {
            return new Applied(List.of(), foreign, true, List.of());
        }
        var free = new ArrayList<>(wanted);
        if (readersBlocked) {
            free.removeIf(ClusterObjects::isForReaders);
        }
        if (gatewaysBlocked) {
            free.removeIf(ClusterObjects::isForGateways);
        }
        return applyEach(free, unchanged, foreign, context, refusals);
    }

    /** Gives the volume claims of the cluster the labels and annotations of its spec. */
    public void applyClaimMetadata(OmniSqlCluster cluster, Context<?> context, Refusals refusals) {
        var wanted = cluster.getSpec().storage().claimMetadata();
        context.getSecondaryResourcesAsStream(PersistentVolumeClaim.class)
                .filter(claim -> !claim.isMarkedForDeletion())
                .forEach(claim -> ClaimMetadata.change(claim, wanted)
                        .ifPresent(change -> refusals.attempt(
                                () -> GuardedApply.apply(client, change, claim, ClaimMetadata.MANAGER))));
    }

    private Applied applyEach(
            List<HasMetadata> wanted,
            Predicate<HasMetadata> unchanged,
            List<String> foreign,
            Context<?> context,
            Refusals refusals) {
        var prerequisites = new Prerequisites(Names.of(context.getPrimaryResource()));
        var changeable = wanted.stream().filter(unchanged.negate()).toList();
        List<HasMetadata> missed = new ArrayList<>(refusedFirstPolicies(changeable, context, refusals));
        List<HasMetadata> changes = new ArrayList<>();
        for (HasMetadata object : changeable) {
            if (missed.contains(object)) {
                continue;
            }
            HasMetadata found = existing(object, context);
            if (missed.stream()
                    .anyMatch(other -> prerequisites.needs(object, found != null, other)
                            || Prerequisites.configuresPodsThatNeed(object, other, changeable))) {
                missed.add(object);
                continue;
            }
            var heldPods = podsToRestart(object, found, wanted)
                    .filter(pods -> unchanged.test(pods) || !passesDryRun(pods, context, refusals));
            heldPods.filter(unchanged.negate()).ifPresent(missed::add);
            var next = heldPods.isPresent() ? withOldStartSettings((ConfigMap) object) : object;
            if (found == null || isDue(next, found, context)) {
                var stored = refusals.resultOf(() -> applyOne(next, found, context));
                if (stored.isEmpty()) {
                    missed.add(object);
                } else if (found == null || differ(stored.get(), found)) {
                    changes.add(object);
                }
            }
        }
        return new Applied(changes, foreign, false, missed);
    }

    /** All wanted network policies, if none exists yet and one is refused. The others would block the traffic that it allows. */
    private List<HasMetadata> refusedFirstPolicies(List<HasMetadata> wanted, Context<?> context, Refusals refusals) {
        var policies = wanted.stream().filter(NetworkPolicy.class::isInstance).toList();
        boolean isIsolated = context.getSecondaryResourcesAsStream(NetworkPolicy.class)
                .anyMatch(policy -> Ownership.isOwn(policy, context.getPrimaryResource()));
        return isIsolated || policies.stream().allMatch(policy -> passesDryRun(policy, context, refusals))
                ? List.of()
                : policies;
    }

    /** The StatefulSet or Deployment whose template must change together with this object. */
    private static Optional<HasMetadata> podsToRestart(
            HasMetadata object, @Nullable HasMetadata found, List<HasMetadata> wanted) {
        return object instanceof ConfigMap settings
                        && found instanceof ConfigMap old
                        && StartSettings.differ(settings, old)
                ? Prerequisites.configuredBy(settings, wanted)
                : Optional.empty();
    }

    /** Reads them from the API server, because the cache may have those of an earlier template. */
    private ConfigMap withOldStartSettings(ConfigMap wanted) {
        return StartSettings.kept(wanted, client.resource(wanted).require());
    }

    private boolean passesDryRun(HasMetadata object, Context<?> context, Refusals refusals) {
        HasMetadata found = existing(object, context);
        String manager = context.getControllerConfiguration().fieldManager();
        return (found != null && !isDue(object, found, context))
                || refusals.attempt(() -> GuardedApply.dryRun(client, object, found, manager));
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

    private @Nullable HasMetadata existing(HasMetadata wanted, Context<?> context) {
        return existing(wanted.getClass(), wanted.getMetadata().getName(), context)
                .orElse(null);
    }

    /** A password that a person has just changed is not overwritten: the next reconciliation reads it. */
    private static boolean isDue(HasMetadata wanted, HasMetadata existing, Context<?> context) {
        return !matches(existing, wanted, context) && !ConnectionSecret.isOvertaken(wanted, existing);
    }

    /** An apply changes nothing if Kubernetes stores a wanted value in another form, such as 1Gi for 1024Mi. */
    private static boolean differ(HasMetadata stored, HasMetadata before) {
        return !stored.getMetadata()
                .getResourceVersion()
                .equals(before.getMetadata().getResourceVersion());
    }

    private HasMetadata applyOne(HasMetadata object, @Nullable HasMetadata existing, Context<?> context) {
        String manager = context.getControllerConfiguration().fieldManager();
        var stored = GuardedApply.apply(client, object, existing, manager);
        LOG.debugf(
                "Object applied: kind=%s namespace=%s name=%s",
                object.getKind(),
                object.getMetadata().getNamespace(),
                object.getMetadata().getName());
        return stored;
    }

    private static <T extends HasMetadata> boolean matches(T existing, T object, Context<?> context) {
        return SSABasedGenericKubernetesResourceMatcher.<T>getInstance().matches(existing, object, context);
    }
}
