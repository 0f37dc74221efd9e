package io.omnisql.operator.apiserver;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.Operator;
import io.omnisql.operator.api.Condition;
import io.omnisql.operator.api.OmniSqlCluster;
import io.omnisql.operator.api.OmniSqlClusterStatus;
import io.omnisql.operator.dependent.desired.DesiredState.ReleaseImages;
import io.omnisql.operator.reconcile.ClusterParts;
import io.omnisql.operator.reconcile.OmniSqlBackupReconciler;
import io.omnisql.operator.reconcile.OmniSqlClusterReconciler;
import io.omnisql.operator.reconcile.ReconcilerParts;
import io.omnisql.operator.reconcile.admin.NodeAdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A running operator with its installed rights and one cluster {@code db} of fake nodes, in its own namespace. */
final class RunningOperator implements AutoCloseable {
    private static final int POLLS_PER_SECOND = 4;
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1).dividedBy(POLLS_PER_SECOND);
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String USER = "system:serviceaccount:omnisql-system:omnisql-operator";
    private static final AtomicInteger NUMBER = new AtomicInteger();

    /** Shared by all operators, because each new one inspects the classes of all kinds again. */
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    private final KubernetesClient client;
    private final Clock clock;
    private final String namespace = "operator-" + NUMBER.incrementAndGet();
    private final FakeNodes nodes;
    private final FakeKubelet kubelet;
    private final KubernetesClient rights;
    private Operator operator;

    /** Creates an operator with rights in all namespaces. */
    RunningOperator(KubernetesClient client) throws IOException {
        this(client, false, true, Clock.systemUTC());
    }

    /** Creates an operator with rights in all namespaces or only in its own. */
    RunningOperator(KubernetesClient client, boolean inOneNamespace) throws IOException {
        this(client, inOneNamespace, true, Clock.systemUTC());
    }

    /** Creates an operator with the given clock, for nodes with or without TLS. */
    RunningOperator(KubernetesClient client, boolean encrypted, Clock clock) throws IOException {
        this(client, false, encrypted, clock);
    }

    private RunningOperator(KubernetesClient client, boolean inOneNamespace, boolean encrypted, Clock clock)
            throws IOException {
        this.client = client;
        this.clock = clock;
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(namespace)
                        .endMetadata()
                        .build())
                .create();
        nodes = new FakeNodes("db-%d.db-peers." + namespace + ".svc:7000", encrypted);
        kubelet = new FakeKubelet(client, namespace, nodes);
        rights = inOneNamespace ? withRightsInNamespace() : withOperatorsRights(client);
        operator = started();
    }

    /** Returns a client that has only the rights of the installed operator. */
    static KubernetesClient withOperatorsRights(KubernetesClient administrator) throws IOException {
        for (String file : List.of("namespace.yaml", "rbac.yaml")) {
            try (var yaml = Files.newInputStream(Path.of("../manifests/install", file))) {
                administrator.load(yaml).serverSideApply();
            }
        }
        return impersonating(administrator, USER);
    }

    private static KubernetesClient impersonating(KubernetesClient administrator, String user) {
        return new KubernetesClientBuilder()
                .withKubernetesSerialization(SERIALIZATION)
                .withConfig(new ConfigBuilder(administrator.getConfiguration())
                        .withImpersonateUsername(user)
                        .withImpersonateGroups("system:serviceaccounts", "system:authenticated")
                        .build())
                .build();
    }

    /** Grants the rules of the ClusterRole in one namespace, like the Helm chart with {@code watchNamespaces}. */
    private KubernetesClient withRightsInNamespace() throws IOException {
        ClusterRole all;
        try (var yaml = Files.newInputStream(Path.of("../manifests/install/rbac.yaml"))) {
            all = client.load(yaml).items().stream()
                    .filter(ClusterRole.class::isInstance)
                    .map(ClusterRole.class::cast)
                    .findFirst()
                    .orElseThrow();
        }
        String account = "system:serviceaccount:%s:operator".formatted(namespace);
        client.resource(new RoleBuilder()
                        .withNewMetadata()
                        .withName("operator")
                        .withNamespace(namespace)
                        .endMetadata()
                        .withRules(all.getRules())
                        .build())
                .create();
        client.resource(new RoleBindingBuilder()
                        .withNewMetadata()
                        .withName("operator")
                        .withNamespace(namespace)
                        .endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", "operator")
                        .withSubjects(new Subject("rbac.authorization.k8s.io", "User", account, null))
                        .build())
                .create();
        return impersonating(client, account);
    }

    private Operator started() {
        var fresh = new Operator(overrider -> overrider
                .withKubernetesClient(rights)
                .withCloseClientOnStop(false)
                .withStopOnInformerErrorDuringStartup(true));
        var admin = new NodeAdminClient(nodes.port(), nodes.port());
        var parts = ReconcilerParts.of(
                rights, admin, new ReleaseImages("omnisql/node:test", "omnisql/postgres:test"), clock);
        fresh.register(
                new OmniSqlClusterReconciler(ClusterParts.of(rights, admin, parts)),
                controller -> controller.settingNamespace(namespace).withItemStore(LaggingCache.create()));
        fresh.register(
                new OmniSqlBackupReconciler(parts, admin),
                controller -> controller.settingNamespace(namespace).withItemStore(LaggingCache.create()));
        fresh.start();
        return fresh;
    }

    /** Stops the operator for good. */
    void end() {
        operator.stop();
    }

    /** Starts a new operator process without the state of the old one. */
    void restart() {
        operator.stop();
        operator = started();
    }

    String namespace() {
        return namespace;
    }

    FakeNodes nodes() {
        return nodes;
    }

    /** Returns a client with the operator's rights. */
    KubernetesClient rights() {
        return rights;
    }

    Resource<OmniSqlCluster> cluster() {
        return client.resources(OmniSqlCluster.class).inNamespace(namespace).withName("db");
    }

    Resource<Secret> secret(String name) {
        return client.secrets().inNamespace(namespace).withName(name);
    }

    /** Returns the reasons of the events in the namespace. */
    List<String> events() {
        return client.events().v1().events().inNamespace(namespace).list().getItems().stream()
                .map(event -> event.getReason())
                .toList();
    }

    void apply(String spec) {
        client.resource(Serialization.unmarshal("""
                        apiVersion: omnisql.io/v1alpha1
                        kind: OmniSqlCluster
                        metadata: {name: db, namespace: %s}
                        spec: %s
                        """.formatted(namespace, spec), GenericKubernetesResource.class))
                .serverSideApply();
    }

    OmniSqlClusterStatus awaitStatus(Predicate<OmniSqlClusterStatus> wanted) {
        return await().atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(
                        () -> Optional.ofNullable(cluster().get()).map(OmniSqlCluster::getStatus),
                        status -> status.filter(wanted).isPresent())
                .orElseThrow();
    }

    /** Waits until the condition has this reason. It causes reconciliations meanwhile, because nodes and Secrets of users cause none. */
    Condition awaitReason(String type, String reason) {
        return reconcileUntil(
                        status -> status.condition(type).map(Condition::reason).equals(Optional.of(reason)))
                .condition(type)
                .orElseThrow();
    }

    /** Waits for the status, and causes a reconciliation each second instead of waiting for the operator's timer. */
    OmniSqlClusterStatus reconcileUntil(Predicate<OmniSqlClusterStatus> wanted) {
        var polls = new AtomicInteger();
        touchSettings();
        return awaitStatus(status -> {
            boolean isReached = wanted.test(status);
            if (!isReached && polls.incrementAndGet() % POLLS_PER_SECOND == 0) {
                touchSettings();
            }
            return isReached;
        });
    }

    private void touchSettings() {
        var settings = client.configMaps().inNamespace(namespace).withName("db-settings");
        if (settings.get() != null) {
            MergePatch.apply(
                    settings, "{\"metadata\": {\"annotations\": {\"touched\": \"%s\"}}}".formatted(UUID.randomUUID()));
        }
    }

    /** Creates or replaces a user's Secret with these keys. */
    void putSecret(String name, String... keys) {
        var secret = new SecretBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace(namespace)
                .endMetadata();
        Stream.of(keys).forEach(key -> secret.addToStringData(key, "value"));
        client.resource(secret.build()).serverSideApply();
    }

    OmniSqlClusterStatus awaitReady(int voters) {
        return awaitStatus(status ->
                (voters + "/" + voters).equals(status.ready()) && holds(status, Condition.READY, Condition.TRUE));
    }

    /** Applies the spec, and waits until the cluster is ready with it. */
    void applyUntilReady(String spec) {
        apply(spec);
        Long generation = cluster().require().getMetadata().getGeneration();
        awaitStatus(status -> generation.equals(status.observedGeneration()) && status.holds(Condition.READY));
    }

    static boolean holds(OmniSqlClusterStatus status, String type, String value) {
        return condition(status, type)
                .filter(condition -> condition.status().equals(value))
                .isPresent();
    }

    static Optional<Condition> condition(OmniSqlClusterStatus status, String type) {
        return status.conditionsOrNone().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }

    /** Returns the resource versions of the cluster and its objects. */
    Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        versions.put("cluster", cluster().require().getMetadata().getResourceVersion());
        for (var kind : List.of(
                io.fabric8.kubernetes.api.model.Service.class,
                io.fabric8.kubernetes.api.model.ServiceAccount.class,
                io.fabric8.kubernetes.api.model.ConfigMap.class,
                Secret.class,
                io.fabric8.kubernetes.api.model.apps.StatefulSet.class,
                io.fabric8.kubernetes.api.model.Pod.class,
                io.fabric8.kubernetes.api.model.PersistentVolumeClaim.class,
                io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget.class,
                io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy.class)) {
            for (HasMetadata object :
                    client.resources(kind).inNamespace(namespace).list().getItems()) {
                versions.put(
                        kind.getSimpleName() + "/" + object.getMetadata().getName(),
                        object.getMetadata().getResourceVersion());
            }
        }
        return versions;
    }

    @Override
    public void close() {
        operator.stop();
        kubelet.close();
        nodes.close();
        rights.close();
    }
}
