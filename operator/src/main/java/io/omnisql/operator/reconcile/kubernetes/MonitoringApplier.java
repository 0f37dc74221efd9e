package io.omnisql.operator.reconcile.kubernetes;

import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.SSABasedGenericKubernetesResourceMatcher;
import io.omnisql.operator.dependent.monitoring.MonitoringObjects;
import io.omnisql.operator.plan.status.Monitoring;
import io.omnisql.operator.plan.status.NameConflict;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the objects for the Prometheus operator, if the API server knows their kinds. It reads them directly, because an informer for
 * an unknown kind would fail forever. Failures are reported in the status and stop nothing else.
 */
public final class MonitoringApplier {
    private static final Duration KNOWN_FOR = Duration.ofSeconds(15);

    private final KubernetesClient client;
    private final Clock clock;
    private volatile @Nullable Kinds kinds;

    public MonitoringApplier(KubernetesClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    private record Kinds(List<String> known, Instant at) {}

    /** Applies changed objects and deletes those that are no longer wanted. */
    public Monitoring apply(MonitoringObjects.Wanted wanted, Context<? extends HasMetadata> context) {
        var asked = wanted.kinds();
        try {
            var known = known();
            List<String> foreign = new ArrayList<>();
            for (String kind : known) {
                var object = wanted.objects().stream()
                        .filter(found -> found.getKind().equals(kind))
                        .findFirst();
                keep(kind, wanted.name(), object, context).ifPresent(foreign::add);
            }
            if (!foreign.isEmpty()) {
                return new Monitoring.Refused(NameConflict.message(foreign));
            }
            var unknown = asked.stream().filter(kind -> !known.contains(kind)).toList();
            if (asked.isEmpty()) {
                return new Monitoring.NotWanted();
            }
            return unknown.isEmpty() ? new Monitoring.InPlace() : new Monitoring.Unknown(unknown);
        } catch (KubernetesClientException e) {
            return asked.isEmpty()
                    ? new Monitoring.NotWanted()
                    : new Monitoring.Refused(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    /** Applies or deletes the object of this kind. If a foreign object has its name, returns the kind and name of that object. */
    private Optional<String> keep(
            String kind,
            String name,
            Optional<GenericKubernetesResource> wanted,
            Context<? extends HasMetadata> context) {
        var owner = context.getPrimaryResource();
        var existing = client.genericKubernetesResources(MonitoringObjects.API, kind)
                .inNamespace(owner.getMetadata().getNamespace())
                .withName(name);
        if (wanted.isEmpty()) {
            Ownership.deleteOwn(client, existing, owner);
            return Optional.empty();
        }
        var found = existing.get();
        if (found != null && !Ownership.isOwn(found, owner)) {
            return Optional.of("%s %s".formatted(kind, found.getMetadata().getName()));
        }
        if (found == null || !matches(found, wanted.get(), context)) {
            GuardedApply.apply(
                    client,
                    wanted.get(),
                    found,
                    context.getControllerConfiguration().fieldManager());
        }
        return Optional.empty();
    }

    private static boolean matches(
            GenericKubernetesResource found, GenericKubernetesResource wanted, Context<?> context) {
        return SSABasedGenericKubernetesResourceMatcher.<GenericKubernetesResource>getInstance()
                .matches(found, wanted, context);
    }

    /**
     * The kinds that the API server knows. The answer is cached only briefly, because the Prometheus operator may be installed or
     * removed.
     */
    private List<String> known() {
        var before = kinds;
        if (before != null && before.at().plus(KNOWN_FOR).isAfter(clock.instant())) {
            return before.known();
        }
        var list = client.getApiResources(MonitoringObjects.API);
        var found = list == null
                ? List.<String>of()
                : list.getResources().stream()
                        .map(APIResource::getKind)
                        .filter(MonitoringObjects.KINDS::contains)
                        .distinct()
                        .toList();
        kinds = new Kinds(found, clock.instant());
        return found;
    }
}
