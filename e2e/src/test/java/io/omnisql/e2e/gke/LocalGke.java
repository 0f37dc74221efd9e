package io.omnisql.e2e.gke;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.omnisql.e2e.support.Commands;
import io.omnisql.e2e.support.Machines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/**
 * The local Kubernetes with the machines that Terraform would create. Its autoscaler and its disks work only during {@link #await}. Closing it
 * restores the machines, and deletes the disks.
 */
public final class LocalGke implements AutoCloseable {
    private static final String SHARED_FOLDER = "OMNISQL_E2E_SHARED_FOLDER";
    private static final Duration STEP_MAX = Duration.ofMinutes(10);

    private final List<NodePool> pools;
    private final SystemPods system;
    private final Fleet fleet;
    private final Disks disks;
    private final Autoscaler autoscaler;

    /** Reads the Terraform files of the project in this folder. The machines must have the image, which needs a shell. */
    public LocalGke(KubernetesClient client, Path project, String environment, String image)
            throws IOException, InterruptedException {
        String folder = System.getenv(SHARED_FOLDER);
        pools = NodePool.of(project, environment);
        system = new SystemPods(client, image, folder);
        fleet = new Fleet(client);
        disks = new Disks(client, fleet, system, folder);
        autoscaler = new Autoscaler(client, fleet, pools, disks);
    }

    /** Skips the test with a message if the machines share no folder, or a program is missing. */
    public static void assumePossible() throws IOException, InterruptedException {
        if (System.getenv(SHARED_FOLDER) == null
                || !Commands.succeeds(List.of("bash", "-c", "type terraform go kubectl python3"))) {
            String message = "the rehearsal of GKE needs " + SHARED_FOLDER + ", Terraform, Go, kubectl and Python";
            System.err.println("SKIPPED: " + message);
            Assumptions.abort(message);
        }
    }

    /** Gives each pool its first machines. */
    public void start() throws IOException, InterruptedException {
        system.install();
        for (NodePool pool : pools) {
            for (int i = 0; i < pool.min(); i++) {
                fleet.add(pool);
            }
        }
    }

    /** Serves claims and pending pods until the condition holds. Fails at once if no pool can place a pod. */
    public void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(STEP_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .until(() -> {
                    disks.step();
                    autoscaler.step();
                    return condition.call();
                });
    }

    /** Drains a machine and replaces it by a new one, in the order of an upgrade of its pool. */
    public void replace(String machine, Machines machines) throws IOException, InterruptedException {
        NodePool pool = fleet.poolOf(machine);
        if (pool.surges()) {
            fleet.add(pool);
        }
        machines.drain(machine);
        fleet.remove(machine);
        if (!pool.surges()) {
            fleet.add(pool);
        }
    }

    /** The number of machines in all pools. */
    public int machineCount() {
        return fleet.machines().size();
    }

    /** The number of disks, including those that no claim uses any more. */
    public int diskCount() {
        return disks.volumes().size();
    }

    @Override
    public void close() throws IOException {
        disks.clear();
        system.remove();
        try {
            fleet.restore();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
