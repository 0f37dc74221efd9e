package io.omnisql.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A sample cluster in its own namespace, which enforces the restricted pod security standard. */
public final class Installation implements AutoCloseable {
    /** Does not include image pulls, because the images are preloaded. */
    private static final Duration READY_MAX = Duration.ofMinutes(4);

    private static final Duration GONE_MAX = Duration.ofMinutes(3);
    private static final List<String> KUBERNETES_OWN = List.of("default", "kube-root-ca.crt");
    private static final String MEMBER = "node";
    private static final String READER = "reader";
    private static final int SQL_PORT = 5432;
    private static final int HTTP_PORT = 8080;
    private static final int ADMIN_PORT = 9000;
    private static final int POOLER_PORT = 6432;
    private static final int QUERIES_PORT = 9187;

    private final KubernetesClient client;
    private final Images images;
    private final String namespace;
    private final Sample sample;
    private final String cluster;
    private @Nullable PsqlPod psql;

    private Installation(KubernetesClient client, Images images, String namespace, Sample sample, String cluster) {
        this.client = client;
        this.images = images;
        this.namespace = namespace;
        this.sample = sample;
        this.cluster = cluster;
    }

    static Installation of(Kubernetes kubernetes, Sample sample) throws IOException {
        return of(kubernetes, sample, sample.manifest());
    }

    /** Installs the sample with a changed manifest. */
    static Installation of(Kubernetes kubernetes, Sample sample, String manifest) {
        String namespace = "e2e-" + UUID.randomUUID().toString().substring(0, 8);
        var installation =
                new Installation(kubernetes.client(), kubernetes.images(), namespace, sample, sample.cluster());
        kubernetes
                .client()
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(namespace)
                        .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                        .endMetadata()
                        .build())
                .create();
        installation.apply(manifest);
        return installation;
    }

    /** The sample with three nodes, which somebody else applies in this namespace. */
    static Installation in(Kubernetes kubernetes, String namespace) {
        Sample sample = Sample.THREE_NODES;
        return new Installation(kubernetes.client(), kubernetes.images(), namespace, sample, sample.cluster());
    }

    /** Another cluster in this namespace. Do not close it. */
    public Installation beside(String name) {
        return new Installation(client, images, namespace, sample, name);
    }

    /** Creates the objects of a manifest in this namespace. */
    public void apply(String manifest) {
        String yaml = images.in(manifest);
        List<HasMetadata> objects = client.load(new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8)))
                .items();
        objects.forEach(object -> client.resource(object).inNamespace(namespace).create());
    }

    /** Waits until all pods of the sample are ready. Returns the duration. */
    public Duration awaitReady() {
        return awaitReady(sample.voters());
    }

    /** Waits until the cluster has this number of ready voters and no change is in progress. Returns the duration. */
    public Duration awaitReady(int voters) {
        long start = System.nanoTime();
        Awaitility.await()
                .atMost(READY_MAX)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> assertReady(voters));
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private void assertReady(int voters) {
        assertThat(nodes().list()).hasSize(voters).allMatch(Readiness::isPodReady, "is ready");
        resource().assertReady(voters);
    }

    /** Whether the cluster has this number of ready voters and no change is in progress. */
    public boolean isReady(int voters) {
        try {
            assertReady(voters);
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    /** The custom resource. */
    public ClusterResource resource() {
        return new ClusterResource(client, namespace, cluster);
    }

    /** The sharded database with the name of this installation. */
    public ShardedResource sharded() {
        return new ShardedResource(client, namespace, cluster);
    }

    /** Returns the pods of the members. */
    public NodePods nodes() {
        return new NodePods(client, namespace, cluster, MEMBER);
    }

    /** The pods of the read replicas. */
    public NodePods readers() {
        return new NodePods(client, namespace, cluster, READER);
    }

    /** The pods of the gateways. */
    public NodePods gateways() {
        return new NodePods(client, namespace, cluster, "gateway");
    }

    /** The volumes of the read replicas. */
    public Volumes readerVolumes() {
        return new Volumes(client, namespace, cluster, READER);
    }

    /** Waits until this number of read replicas is ready and reported in the status. Returns the duration. */
    public Duration awaitReaders(int readers) {
        long start = System.nanoTime();
        Awaitility.await()
                .atMost(READY_MAX)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    assertThat(readers().list()).hasSize(readers).allMatch(Readiness::isPodReady, "is ready");
                    resource().assertReaders(readers);
                });
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Returns the names of the members' pods. */
    public List<String> pods() {
        return nodes().names();
    }

    /** Returns the volumes of the members. */
    public Volumes volumes() {
        return new Volumes(client, namespace, cluster, MEMBER);
    }

    /** Applies the sample again. */
    public void applyAgain() throws IOException {
        apply(sample.manifest());
    }

    /** Deletes the Secret with the nodes' certificate. */
    public void deleteCertificate() {
        client.secrets().inNamespace(namespace).withName(cluster + "-tls").delete();
    }

    /** Returns the serial number of the certificate that the SQL port of this pod serves. */
    public String serialNumber(String pod) throws IOException {
        return serialNumber(pod, SQL_PORT);
    }

    private String serialNumber(String pod, int portNumber) throws IOException {
        try (LocalPortForward port = forward(pod, portNumber)) {
            return ServedCertificate.at(port.getLocalPort(), trust())
                    .getSerialNumber()
                    .toString(16);
        }
    }

    /** Returns the leader's pod. */
    public String leader() {
        return Awaitility.await().atMost(READY_MAX).ignoreExceptions().until(this::leaderNow, pod -> !pod.isEmpty());
    }

    private String leaderNow() throws IOException, InterruptedException {
        String id = at(pods().getFirst(), HTTP_PORT, node -> node.status("leader"));
        return resource().members().entrySet().stream()
                .filter(member -> member.getValue().equals(id))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("");
    }

    /** Makes the node in that pod the leader. */
    public void lead(String pod) {
        Awaitility.await().atMost(READY_MAX).ignoreExceptions().until(() -> {
            String order = "{\"memberId\":" + resource().members().get(pod) + "}";
            at(leader(), ADMIN_PORT, node -> {
                node.order("/admin/v1/leadership", secret(cluster + "-admin-token", "token"), order);
                return "";
            });
            return leader().equals(pod);
        });
    }

    /** Waits until the archive has all WAL that exists now. */
    public void awaitArchived() throws IOException {
        String written = psql().query("SELECT pg_current_wal_flush_lsn()");
        Awaitility.await("the archive reaches " + written)
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> psql().query("SELECT '%s'::pg_lsn >= '%s'".formatted(archivedLsn(), written))
                        .equals("t"));
    }

    private String archivedLsn() throws IOException, InterruptedException {
        String token = secret(cluster + "-admin-token", "token");
        return at(leader(), ADMIN_PORT, node -> node.adminField("/admin/v1/backups/summary", token, "archivedLsn"));
    }

    /** Returns how much WAL the node of this pod has read from the files of its primary. */
    public double walReadEarly(String pod) throws IOException, InterruptedException {
        return Double.parseDouble(at(pod, ADMIN_PORT, node -> node.metric("omnisql_wal_read_early_bytes_total")));
    }

    /** Creates an {@code OmniSqlBackup} for this cluster, and returns its status when it has ended. */
    public Map<String, Object> backUp(String name) {
        apply("""
                apiVersion: omnisql.io/v1alpha1
                kind: OmniSqlBackup
                metadata: {name: %s}
                spec: {clusterName: %s}
                """.formatted(name, cluster));
        var backup = client.genericKubernetesResources("omnisql.io/v1alpha1", "OmniSqlBackup")
                .inNamespace(namespace)
                .withName(name);
        return Awaitility.await()
                .atMost(READY_MAX)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> backup.require().<Map<String, Object>>get("status"),
                        status -> status != null
                                && String.valueOf(status.get("phase")).matches("Completed|Failed"));
    }

    /** Deletes the Job of the import, so that the operator creates another one. */
    public void deleteImportJob() {
        client.batch()
                .v1()
                .jobs()
                .inNamespace(namespace)
                .withName(cluster + "-import")
                .delete();
    }

    private interface Question {
        String ask(NodeClient node) throws IOException, InterruptedException;
    }

    private String at(String pod, int port, Question question) throws IOException, InterruptedException {
        try (var node = new NodeClient(forward(pod, port), trust())) {
            return question.ask(node);
        }
    }

    private SSLContext trust() throws IOException {
        return Authorities.trusted(connection("ca.crt"));
    }

    /** Opens a session with one node as the application's role. */
    public SqlSession connect(String pod) throws SQLException {
        return SqlSession.open(forward(pod, SQL_PORT), connection("password"), authorities());
    }

    /** Opens a session with one node of this standby cluster, with the password of its source. */
    public SqlSession connectAsClientOf(Installation source, String pod) throws SQLException {
        return SqlSession.open(forward(pod, SQL_PORT), source.connection("password"), authorities());
    }

    /** Opens a session through the PgBouncer of one pod. */
    public SqlSession connectToPooler(String pod) throws SQLException {
        return SqlSession.open(forward(pod, POOLER_PORT), connection("password"), authorities());
    }

    /** Opens a session of this role through the PgBouncer of one pod. */
    public SqlSession connectToPooler(String pod, String role, String password) throws SQLException {
        var login = new Properties();
        login.setProperty("user", role);
        return SqlSession.open(forward(pod, POOLER_PORT), password, authorities(), login);
    }

    /** Returns the metrics from the queries of the spec, as Prometheus reads them. */
    public String queryMetrics(String pod) throws IOException, InterruptedException {
        String name = cluster + "-queries";
        return queryMetrics(pod, secret(name, "scrape-username") + ":" + secret(name, "scrape-password"));
    }

    /** Requests these metrics with USER:PASSWORD. */
    public String queryMetrics(String pod, String login) throws IOException, InterruptedException {
        return at(pod, QUERIES_PORT, node -> node.metrics(login));
    }

    /** Returns the serial number of the certificate that the PgBouncer of this pod serves. */
    public String poolerSerialNumber(String pod) throws IOException {
        return serialNumber(pod, POOLER_PORT);
    }

    /** Opens a session with a client certificate. */
    public SqlSession connect(String pod, ClientAuthority authority) throws SQLException {
        var certificate = new Properties();
        certificate.setProperty("sslkey", authority.store().toString());
        certificate.setProperty("sslpassword", ClientAuthority.PASSWORD);
        return SqlSession.open(forward(pod, SQL_PORT), connection("password"), authorities(), certificate);
    }

    /** Creates or changes a Secret with one value. */
    public void secret(String name, String key, String value) {
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace(namespace)
                        .endMetadata()
                        .addToStringData(key, value)
                        .build())
                .serverSideApply();
    }

    /** Writes the authorities to a file for the driver. */
    private Path authorities() {
        try {
            Path file = Files.createTempFile("omnisql-authorities-", ".crt");
            file.toFile().deleteOnExit();
            return Files.writeString(file, connection("ca.crt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LocalPortForward forward(String pod, int port) {
        return client.pods().inNamespace(namespace).withName(pod).portForward(port);
    }

    /** Returns one value of the connection Secret. */
    public String connection(String key) {
        return secret(cluster + "-app", key);
    }

    /** The variables with which psql in this pod connects by the connection Secret. */
    public String[] environmentIn(PsqlPod pod) {
        String authorities = "/tmp/" + cluster + ".crt";
        pod.run("sh", "-c", "echo \"$0\" >" + authorities, connection("ca.crt"));
        return new String[] {
            "PGHOST=" + connection("host"), "PGPASSWORD=" + connection("password"), "PGSSLROOTCERT=" + authorities
        };
    }

    private String secret(String name, String key) {
        String encoded = client.secrets()
                .inNamespace(namespace)
                .withName(name)
                .get()
                .getData()
                .get(key);
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    /** Returns the port of the machines that leads to the SQL port of this Service. */
    public int nodePort(String service) {
        return client.services()
                .inNamespace(namespace)
                .withName(service)
                .require()
                .getSpec()
                .getPorts()
                .getFirst()
                .getNodePort();
    }

    /** Returns the annotations of a Secret. */
    public Map<String, String> annotationsOf(String secret) {
        return client.secrets()
                .inNamespace(namespace)
                .withName(secret)
                .require()
                .getMetadata()
                .getAnnotations();
    }

    /** Starts a pod with psql. */
    public PsqlPod psql() throws IOException {
        if (psql == null) {
            psql = start("psql");
        }
        return psql;
    }

    /** Starts a plain PostgreSQL behind the Service {@code publisher}. Returns psql as its superuser. */
    public PsqlPod publisher() throws IOException {
        return start("publisher");
    }

    /** Applies the resource NAME.yaml, and waits for its pod of that name. */
    PsqlPod start(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(Installation.class.getResourceAsStream("/" + name + ".yaml"))) {
            apply(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        var pod = client.pods().inNamespace(namespace).withName(name);
        pod.waitUntilReady(READY_MAX.toSeconds(), TimeUnit.SECONDS);
        return new PsqlPod(pod);
    }

    /** Returns a description of the cluster for the log of a failed test. */
    public String description() {
        var description = new StringBuilder(Operator.log(client));
        for (Pod pod : Stream.of(nodes(), readers(), gateways())
                .flatMap(pods -> pods.list().stream())
                .toList()) {
            String name = pod.getMetadata().getName();
            description
                    .append("== ")
                    .append(name)
                    .append(' ')
                    .append(pod.getStatus().getPhase())
                    .append('\n');
            for (String container : NodePods.runningContainers(pod)) {
                description.append(client.pods()
                        .inNamespace(namespace)
                        .withName(name)
                        .inContainer(container)
                        .tailingLines(30)
                        .getLog());
            }
        }
        return description.toString();
    }

    /** Returns kinds and names of the objects in the namespace, without those that Kubernetes creates. */
    public List<String> objects() {
        return Stream.of(
                        client.pods(),
                        client.services(),
                        client.configMaps(),
                        client.secrets(),
                        client.serviceAccounts(),
                        client.persistentVolumeClaims(),
                        client.apps().statefulSets(),
                        client.policy().v1().podDisruptionBudget(),
                        client.network().v1().networkPolicies())
                .flatMap(kind -> kind.inNamespace(namespace).list().getItems().stream())
                .map(HasMetadata.class::cast)
                .filter(object -> !KUBERNETES_OWN.contains(object.getMetadata().getName()))
                .map(object -> object.getKind() + " " + object.getMetadata().getName())
                .sorted()
                .toList();
    }

    String namespace() {
        return namespace;
    }

    /** Deletes the namespace and waits until its pods are gone. Kubernetes removes the empty namespace up to a minute later. */
    @Override
    public void close() {
        client.namespaces().withName(namespace).delete();
        Awaitility.await()
                .atMost(GONE_MAX)
                .pollInterval(Duration.ofMillis(500))
                .until(() ->
                        client.pods().inNamespace(namespace).list().getItems().isEmpty());
    }
}
