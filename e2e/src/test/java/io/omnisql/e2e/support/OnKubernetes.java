package io.omnisql.e2e.support;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Provides the same Kubernetes cluster for all test classes, and skips them with a message if there is none. It also
 * provides a shared installation for tests that do not damage it.
 */
public final class OnKubernetes implements BeforeAllCallback, AfterTestExecutionCallback {
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(OnKubernetes.class);

    private ExtensionContext.@Nullable Store store;
    private @Nullable Kubernetes kubernetes;

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        store = context.getRoot().getStore(NAMESPACE);
        var found = store.computeIfAbsent(Found.class, key -> Found.now(), Found.class);
        if (found.kubernetes == null) {
            System.err.println("SKIPPED: " + context.getDisplayName() + ": no KUBECONFIG and no Docker, so no cluster");
        }
        Assumptions.assumeTrue(found.kubernetes != null, "no KUBECONFIG and no Docker, so no cluster");
        kubernetes = found.kubernetes;
    }

    /** Deletes the shared installation after a failed test, so that no other test uses it, and prints what happened there. */
    @Override
    public void afterTestExecution(ExtensionContext context) {
        var failure = context.getExecutionException();
        if (failure.isEmpty() || failure.get() instanceof org.opentest4j.TestAbortedException) {
            return;
        }
        var shared = store().remove(Shared.class, Shared.class);
        if (shared != null) {
            System.err.println("FAILED: " + context.getDisplayName() + "\n" + shared.installation.description());
            shared.close();
        }
    }

    /** Installs three nodes in a new namespace. The caller closes the installation. */
    public Installation install() throws IOException {
        return Installation.of(kubernetes(), Sample.THREE_NODES);
    }

    /** Installs a manifest with the cluster {@code orders} in a new namespace. The caller closes the installation. */
    public Installation install(String manifest) {
        return Installation.of(kubernetes(), Sample.THREE_NODES, manifest);
    }

    /** The cluster {@code orders} that a script creates in this namespace. The caller closes the installation. */
    public Installation in(String namespace) {
        return Installation.in(kubernetes(), namespace);
    }

    /** Loads the images of the node and of PostgreSQL as {@code REPOSITORY/node:TAG} and {@code REPOSITORY/postgres:TAG}. */
    public void loadAs(String repository, String... tags) throws IOException, InterruptedException {
        Images images = kubernetes().images();
        List<String> names = new ArrayList<>();
        for (String tag : tags) {
            for (var image :
                    Map.of("node", images.node(), "postgres", images.postgres()).entrySet()) {
                names.add("%s/%s:%s".formatted(repository, image.getKey(), tag));
                Commands.run(List.of("docker", "tag", image.getValue(), names.getLast()));
            }
        }
        kubernetes().load(names);
    }

    /** The client of the cluster. Do not close it. */
    public KubernetesClient client() {
        return kubernetes().client();
    }

    /** Builds and loads the image for {@link Minio#start}. Skips the test if this is not possible. */
    public void loadMinio(Path folder) throws IOException, InterruptedException {
        Minio.load(kubernetes(), folder);
    }

    /** Builds and loads the image of PostgreSQL 18, which most tests do not need. */
    public void loadPostgres18() throws IOException, InterruptedException {
        kubernetes().loadPostgres18();
    }

    /** Builds and loads an image with this minor version of PostgreSQL 17, from conda-forge. Skips the test without micromamba. */
    public void loadPostgres17(String version, String image, Path folder) throws IOException, InterruptedException {
        if (!Commands.succeeds(List.of("sh", "-c", "command -v micromamba"))) {
            System.err.println("SKIPPED: micromamba is needed for an image of PostgreSQL " + version);
            Assumptions.abort("micromamba is not installed");
        }
        Commands.run(List.of(
                "micromamba",
                "create",
                "-yq",
                "--always-copy",
                "--override-channels",
                "--channel=conda-forge",
                "--prefix=" + folder.resolve("programs"),
                "--relocate-prefix=/opt/postgresql",
                "postgresql=" + version,
                "pgvector<=0.8.0"));
        Files.writeString(folder.resolve("Dockerfile"), """
                FROM %s
                COPY programs /opt/postgresql
                ENV OMNISQL_POSTGRES_PROGRAMS=/opt/postgresql/bin
                """.formatted(
                        kubernetes().images().postgres()));
        Commands.run(List.of("docker", "build", "--quiet", "--tag", image, folder.toString()));
        kubernetes().load(List.of(image));
    }

    /** Installs the sample with a schema, PgBouncer and a query in a new namespace. The caller closes the installation. */
    public Installation installApplication() throws IOException {
        String user = "  podUser: {id: 1000680000}\n"; // The images do not know it.
        return Installation.of(kubernetes(), Sample.APPLICATION, Sample.APPLICATION.manifest() + user);
    }

    /** Installs the sample with a second database in a new namespace. The caller closes the installation. */
    public Installation installDatabases() throws IOException {
        return Installation.of(kubernetes(), Sample.DATABASES);
    }

    /** Replaces the operator by that of the old release. The caller closes it. Skips the test if this is not possible. */
    public OldRelease installOldOperator() throws IOException, InterruptedException {
        prepareAnotherOperator();
        return OldRelease.installOperator(kubernetes());
    }

    /** Installs one node in a new namespace. The caller closes the installation. */
    public Installation installOneNode() throws IOException {
        return Installation.of(kubernetes(), Sample.ONE_NODE);
    }

    /** Installs one node with this storage class. */
    public Installation installOneNode(String storageClass) throws IOException {
        String manifest = Sample.ONE_NODE.manifest();
        String size = "    size: 10Gi\n";
        return Installation.of(
                kubernetes(),
                Sample.ONE_NODE,
                manifest.replace(size, size + "    storageClassName: " + storageClass + "\n"));
    }

    /**
     * Installs the operator with the Helm chart instead of the manifest, without a cluster. The caller closes it. Skips
     * the test if this is not possible.
     */
    public Chart installChart() throws IOException, InterruptedException {
        Chart.assumeHelm();
        prepareAnotherOperator();
        return Chart.install(kubernetes());
    }

    /** Removes the operator, so that the commands of the manual can install it. The caller closes the guide. */
    public Guide openGuide() throws IOException, InterruptedException {
        Chart.assumeHelm();
        prepareAnotherOperator();
        return Guide.open(kubernetes());
    }

    private void prepareAnotherOperator() {
        kubernetes().operator().assumeOurs();
        closeShared();
    }

    /** Deletes the shared installation, if there is one. The next test gets a new one. */
    public void closeShared() {
        var shared = store().remove(Shared.class, Shared.class);
        if (shared != null) {
            shared.close();
        }
    }

    /** Returns the shared installation with three ready nodes. Do not close it. */
    public Installation shared() {
        var installation =
                store().computeIfAbsent(Shared.class, key -> Shared.of(kubernetes()), Shared.class).installation;
        installation.awaitReady();
        return installation;
    }

    /** The command line for this installation, with a working folder. */
    public KubectlPlugin plugin(Installation installation, Path folder) throws IOException {
        return new KubectlPlugin(kubernetes().kubeconfig(), installation.namespace(), folder);
    }

    /** The machines. */
    public Machines machines() {
        return kubernetes().machines();
    }

    /** An action without a running operator. */
    public interface Act {
        void run() throws Exception;
    }

    /** Stops the operator during the action. */
    public void withoutOperator(Act act) throws Exception {
        Operator.scale(kubernetes().client(), 0);
        try {
            act.run();
        } finally {
            Operator.scale(kubernetes().client(), 1);
        }
    }

    /** Kills the operator's pod, which Kubernetes then recreates. */
    public void killOperator() {
        Operator.kill(kubernetes().client());
    }

    /** Returns another image name for the node, to simulate the next release. */
    public String nextNode() throws IOException, InterruptedException {
        return kubernetes().nextNode();
    }

    private ExtensionContext.Store store() {
        return Objects.requireNonNull(store);
    }

    private Kubernetes kubernetes() {
        return Objects.requireNonNull(kubernetes);
    }

    /** Installed once. */
    private record Shared(Installation installation) implements AutoCloseable {
        static Shared of(Kubernetes kubernetes) {
            try {
                return new Shared(Installation.of(kubernetes, Sample.THREE_NODES));
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            installation.close();
        }
    }

    /** Looked for once. */
    private record Found(@Nullable Kubernetes kubernetes) implements AutoCloseable {
        static Found now() {
            try {
                return new Found(Kubernetes.find().orElse(null));
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            if (kubernetes != null) {
                kubernetes.close();
            }
        }
    }
}
