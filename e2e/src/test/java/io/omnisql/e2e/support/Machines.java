package io.omnisql.e2e.support;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/**
 * The machines of the cluster. The command in {@code OMNISQL_E2E_MACHINE} stops, starts and isolates them. Its
 * arguments are {@code stop}, {@code start}, {@code partition} or {@code heal}, and the name of the machine.
 */
public final class Machines {
    private static final Duration DRAINED_MAX = Duration.ofMinutes(3);
    private static final Duration CHANGED_MAX = Duration.ofSeconds(30);
    private static final Duration SEEN_MAX = Duration.ofMinutes(3);
    private static final String HOOK = "OMNISQL_E2E_MACHINE";

    /** The taint of a lost machine. Kubernetes then recreates its pods on other machines. */
    private static final Taint OUT_OF_SERVICE =
            new Taint("NoExecute", "node.kubernetes.io/out-of-service", null, "nodeshutdown");

    private final KubernetesClient client;

    Machines(KubernetesClient client) {
        this.client = client;
    }

    /** Skips the test with a message if machines cannot be stopped or isolated. */
    public Machines assumeHook() {
        if (Images.environment(HOOK, "").isEmpty()) {
            System.err.println("SKIPPED: no " + HOOK + ", so machines cannot be stopped or isolated");
        }
        Assumptions.assumeFalse(Images.environment(HOOK, "").isEmpty(), HOOK + " is not set");
        return this;
    }

    /** A machine that takes any pod. */
    public String schedulable() {
        return client.nodes().list().getItems().stream()
                .filter(node -> node.getSpec().getTaints().isEmpty())
                .findFirst()
                .orElseThrow()
                .getMetadata()
                .getName();
    }

    /** Returns a machine with a database node but without the API server, the clients and the operator. */
    public String stoppable(Installation cluster) throws IOException {
        cluster.psql();
        List<String> needed = new ArrayList<>(apiServers());
        needed.add(cluster.nodes().machine("psql"));
        String machine = cluster.pods().stream()
                .map(cluster.nodes()::machine)
                .filter(found -> !needed.contains(found))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No machine but those of " + needed));
        if (Operator.machine(client).equals(machine)) {
            cordon(machine);
            Operator.kill(client);
            Operator.awaitReady(client);
            uncordon(machine);
        }
        return machine;
    }

    private List<String> apiServers() {
        var endpoints =
                client.endpoints().inNamespace("default").withName("kubernetes").get();
        var addresses = endpoints.getSubsets().stream()
                .flatMap(subset -> subset.getAddresses().stream())
                .map(address -> address.getIp())
                .toList();
        return client.nodes().list().getItems().stream()
                .filter(node -> node.getStatus().getAddresses().stream()
                        .anyMatch(address -> addresses.contains(address.getAddress())))
                .map(node -> node.getMetadata().getName())
                .toList();
    }

    /**
     * Cordons the machine and evicts its pods, like {@code kubectl drain}. Returns the duration. The pods of DaemonSets
     * stay, and so do those without an owner, such as the tests' clients, which nobody would start again.
     */
    public Duration drain(String machine) {
        long start = System.nanoTime();
        cordon(machine);
        Awaitility.await()
                .atMost(DRAINED_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    podsOn(machine).stream()
                            .filter(pod -> !pod.isMarkedForDeletion())
                            .forEach(this::evict);
                    assertThat(podsOn(machine)).isEmpty();
                });
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private List<Pod> podsOn(String machine) {
        return client.pods().inAnyNamespace().withField("spec.nodeName", machine).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> !owner.getKind().equals("DaemonSet")))
                .toList();
    }

    /** Evicts a pod. Returns false if a disruption budget refuses it. */
    private boolean evict(Pod pod) {
        return client.pods().resource(pod).evict();
    }

    private void cordon(String machine) {
        unschedulable(machine, true);
    }

    /** Allows new pods on the machine. */
    public void uncordon(String machine) {
        unschedulable(machine, false);
    }

    private void unschedulable(String machine, boolean value) {
        changeSpec(machine, spec -> spec.setUnschedulable(value));
    }

    /** Changes the machine's spec. The kubelet and the controllers write the same object, so it retries after a conflict. */
    public void changeSpec(String machine, Consumer<NodeSpec> change) {
        Awaitility.await()
                .atMost(CHANGED_MAX)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(failure ->
                        failure instanceof KubernetesClientException refused && refused.getCode() == HTTP_CONFLICT)
                .untilAsserted(() -> {
                    Node node = client.nodes().withName(machine).get();
                    change.accept(node.getSpec());
                    // A patch names taints by position, and could fail in other ways than by a conflict.
                    client.resource(node).update();
                });
    }

    /** Stops the machine. */
    public void stop(String machine) throws IOException, InterruptedException {
        hook("stop", machine);
        awaitReady(machine, false);
    }

    /** Starts the machine and waits until Kubernetes reports it as ready. */
    public void start(String machine) throws IOException, InterruptedException {
        hook("start", machine);
        awaitReady(machine, true);
    }

    /** Isolates the machine from all others. */
    public void partition(String machine) throws IOException, InterruptedException {
        hook("partition", machine);
        awaitReady(machine, false);
    }

    /** Ends the isolation. */
    public void heal(String machine) throws IOException, InterruptedException {
        hook("heal", machine);
        awaitReady(machine, true);
    }

    /** Marks the stopped machine as lost. */
    public void markLost(String machine) {
        changeSpec(machine, spec -> spec.getTaints().add(OUT_OF_SERVICE));
    }

    /** Removes the mark. */
    public void unmarkLost(String machine) {
        changeSpec(
                machine,
                spec -> spec.getTaints()
                        .removeIf(taint -> OUT_OF_SERVICE.getKey().equals(taint.getKey())));
    }

    private void awaitReady(String machine, boolean ready) {
        Awaitility.await().atMost(SEEN_MAX).until(() -> {
            Node node = client.nodes().withName(machine).get();
            return Readiness.isNodeReady(node) == ready;
        });
    }

    private static void hook(String verb, String machine) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(System.getenv(HOOK).strip().split("\\s+")));
        command.add(verb);
        command.add(machine);
        Commands.run(command);
    }
}
