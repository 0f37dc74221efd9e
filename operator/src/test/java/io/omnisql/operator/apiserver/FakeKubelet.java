package io.omnisql.operator.apiserver;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.omnisql.certificates.InvalidCertificateException;
import io.omnisql.certificates.KeyedCertificate;
import io.omnisql.operator.dependent.node.NodeStatefulSet;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Simulates the StatefulSet controller and the kubelets, which an API server alone does not have. */
final class FakeKubelet implements AutoCloseable {

    /** A storage class that does not exist. Claims with it stay pending, and so do their pods. */
    static final String MISSING_CLASS = "missing";

    private final KubernetesClient client;
    private final String namespace;
    private final FakeNodes nodes;
    private final FakePods made;
    private final FakeReaders readers;
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    private final AtomicBoolean due = new AtomicBoolean(true);
    private final List<SharedIndexInformer<?>> informers;
    private List<Integer> voters = List.of();
    private @Nullable String mounted;

    FakeKubelet(KubernetesClient client, String namespace, FakeNodes nodes) {
        this.client = client;
        this.namespace = namespace;
        this.nodes = nodes;
        this.made = new FakePods(client, namespace);
        this.readers = new FakeReaders(client, namespace, made);
        informers = List.of(
                watch(client.apps().statefulSets().inNamespace(namespace)),
                watch(client.pods().inNamespace(namespace)),
                watch(client.persistentVolumeClaims().inNamespace(namespace)),
                watch(client.secrets().inNamespace(namespace)));
        var _ = scheduler.scheduleWithFixedDelay(this::step, 0, 200, TimeUnit.MILLISECONDS);
    }

    private <T> SharedIndexInformer<T> watch(Informable<T> objects) {
        return objects.inform(new ResourceEventHandler<T>() {
            @Override
            public void onAdd(T object) {
                due.set(true);
            }

            @Override
            public void onUpdate(T before, T after) {
                due.set(true);
            }

            @Override
            public void onDelete(T object, boolean finalStateUnknown) {
                due.set(true);
            }
        });
    }

    /** Sends requests only after an object or a node has changed, or after a failure. */
    private void step() {
        var before = voters;
        voters = nodes.voters();
        if (!due.getAndSet(false) && voters.equals(before)) {
            return;
        }
        try {
            client.apps()
                    .statefulSets()
                    .inNamespace(namespace)
                    .list()
                    .getItems()
                    .forEach(this::reconcile);
        } catch (RuntimeException e) {
            due.set(true);
            System.err.println("fake kubelet: " + e);
        }
    }

    private void reconcile(StatefulSet set) {
        if (set.getMetadata().getDeletionTimestamp() != null) {
            collect(set);
        } else if (FakeReaders.isForReaders(set)) {
            readers.control(set);
        } else {
            control(set);
        }
    }

    /** Like the garbage collector for a set whose pods are kept. */
    private void collect(StatefulSet set) {
        client.resource(set).edit(found -> {
            found.getMetadata().setFinalizers(List.of());
            return found;
        });
    }

    /** Updates the mounted certificate when the Secret changes. */
    private void mount(StatefulSet set) throws InvalidCertificateException {
        var secret = client.secrets()
                .inNamespace(namespace)
                .withName(set.getMetadata().getName() + "-tls")
                .get();
        if (secret == null || secret.getMetadata().getResourceVersion().equals(mounted)) {
            return;
        }
        nodes.mount(KeyedCertificate.of(text(secret, "tls.crt"), text(secret, "tls.key")));
        mounted = secret.getMetadata().getResourceVersion();
    }

    private static String text(Secret secret, String key) {
        return new String(Base64.getDecoder().decode(secret.getData().get(key)), StandardCharsets.UTF_8);
    }

    private void control(StatefulSet set) {
        try {
            mount(set);
        } catch (InvalidCertificateException e) {
            throw new IllegalStateException(e);
        }
        String revision = FakePods.revision(set);
        if (set.getStatus() == null
                || !Objects.equals(
                        set.getStatus().getObservedGeneration(),
                        set.getMetadata().getGeneration())) {
            client.resource(set).editStatus(found -> {
                found.getStatus().setObservedGeneration(found.getMetadata().getGeneration());
                found.getStatus().setUpdateRevision(revision);
                found.getStatus().setReplicas(found.getSpec().getReplicas());
                return found;
            });
        }
        int replicas = set.getSpec().getReplicas();
        String prefix = set.getMetadata().getName() + "-";
        List<Pod> pods = made.of(set);
        release(pods);
        for (Pod pod : pods) {
            int ordinal = Integer.parseInt(pod.getMetadata().getName().substring(prefix.length()));
            if (ordinal >= replicas || pod.getMetadata().getDeletionTimestamp() != null) {
                nodes.stop(ordinal);
                client.resource(pod).withGracePeriod(0).delete();
            } else {
                run(pod, ordinal, set);
            }
        }
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            String name = prefix + ordinal;
            if (pods.stream().noneMatch(pod -> pod.getMetadata().getName().equals(name))) {
                nodes.stop(ordinal);
                made.create(set, name, revision);
            }
        }
    }

    /** Removes deleted claims that no pod uses. */
    private void release(List<Pod> pods) {
        client.persistentVolumeClaims().inNamespace(namespace).list().getItems().stream()
                .filter(claim -> claim.getMetadata().getDeletionTimestamp() != null)
                .filter(claim -> pods.stream()
                        .filter(pod -> pod.getStatus().getPodIP() != null) // An unscheduled pod does not use its claim.
                        .noneMatch(pod -> claim.getMetadata()
                                .getName()
                                .equals("data-" + pod.getMetadata().getName())))
                .forEach(claim -> client.resource(claim).edit(found -> {
                    found.getMetadata().setFinalizers(List.of());
                    return found;
                }));
    }

    private void run(Pod pod, int ordinal, StatefulSet set) {
        var claim = client.persistentVolumeClaims()
                .inNamespace(namespace)
                .withName("data-" + pod.getMetadata().getName())
                .get();
        if (claim == null) {
            made.create(set, pod.getMetadata().getName(), FakePods.revision(set)); // Creates the missing claim.
            return;
        }
        if (MISSING_CLASS.equals(claim.getSpec().getStorageClassName())) {
            return;
        }
        if (!"Bound".equals(claim.getStatus().getPhase())) {
            client.resource(claim).editStatus(found -> {
                found.getStatus().setPhase("Bound");
                found.getStatus().setCapacity(found.getSpec().getResources().getRequests());
                return found;
            });
        }
        nodes.start(
                ordinal,
                claim.getMetadata().getUid(),
                pod.getSpec().getContainers().getFirst().getImage());
        nodes.bootstrap(Integer.parseInt(
                set.getSpec().getTemplate().getMetadata().getAnnotations().get(NodeStatefulSet.INITIAL_MEMBERS)));
        boolean hasFailedContainer =
                pod.getStatus().getContainerStatuses().stream().anyMatch(container -> !container.getReady());
        String ready = nodes.isReady(ordinal) && !hasFailedContainer ? "True" : "False";
        boolean unchanged = pod.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals(ready));
        if (unchanged) {
            return;
        }
        client.resource(pod)
                .editStatus(found -> new PodBuilder(found)
                        .editStatus()
                        .withPhase("Running")
                        .withPodIP(nodes.address(ordinal))
                        .withConditions(new PodConditionBuilder()
                                .withType("Ready")
                                .withStatus(ready)
                                .withLastTransitionTime(Instant.now()
                                        .truncatedTo(ChronoUnit.SECONDS)
                                        .toString())
                                .build())
                        .endStatus()
                        .build());
    }

    @Override
    public void close() {
        scheduler.close();
        informers.forEach(SharedIndexInformer::close);
    }
}
