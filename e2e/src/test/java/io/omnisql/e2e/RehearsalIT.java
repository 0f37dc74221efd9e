package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.gke.LocalGke;
import io.omnisql.e2e.support.Commands;
import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What a user does after {@code gcp/up.py}, with the real overlays and {@code gcp/deploy.sh}, on the machines that Terraform would create.
 * {@code -De2e.project=FOLDER} takes these files from another release.
 */
@Tag("long")
class RehearsalIT {
    private static final Path PROJECT = Path.of(System.getProperty("e2e.project", ".."));
    private static final String REPOSITORY = "localhost/omnisql-rehearsal";
    private static final String NAMESPACE = "omnisql";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @BeforeAll
    static void loadImages() throws Exception {
        LocalGke.assumePossible();
        KUBERNETES.closeShared();
        KUBERNETES.loadAs(REPOSITORY, "1", "2");
    }

    @Test
    void devGrowsToFiveMembersOnItsThreeMachinesAndBack() throws Exception {
        rehearse(new Promises("dev", 3, 3, false));
    }

    @Test
    void prodGrowsToFiveMembersOnFiveMachinesAndBack() throws Exception {
        rehearse(new Promises("prod", 5, 5, true));
    }

    /** What gcp/README.md says about an environment. */
    private record Promises(String environment, int machinesForFive, int disksAfterScalingDown, boolean spread) {}

    private static void rehearse(Promises promises) throws Exception {
        // Kubernetes removes that of the other environment up to a minute after its pods.
        KUBERNETES.client().namespaces().withName(NAMESPACE).waitUntilCondition(Objects::isNull, 3, TimeUnit.MINUTES);
        try (var gke = new LocalGke(KUBERNETES.client(), PROJECT, promises.environment(), REPOSITORY + "/postgres:1");
                Installation cluster = KUBERNETES.in(NAMESPACE)) {
            gke.start();
            KUBERNETES.killOperator(); // It must find a place on these machines too.
            var rehearsal = new Rehearsal(promises, gke, cluster);
            try {
                rehearsal.run();
            } catch (Exception | AssertionError e) {
                kubectl("get", "osc,pods,pvc,events", "--output=wide");
                throw e;
            }
        }
    }

    private static void kubectl(String... arguments) throws IOException, InterruptedException {
        var command = Stream.concat(Stream.of("kubectl", "--namespace=" + NAMESPACE), Stream.of(arguments));
        System.out.print(Commands.read(PROJECT, command.toList()));
    }

    /** The steps. Those of a user run kubectl, because later steps depend on who manages a field. */
    private record Rehearsal(Promises promises, LocalGke gke, Installation cluster) {
        void run() throws Exception {
            install();
            UnderLoad.run(
                    cluster,
                    "rehearsal of " + promises.environment(),
                    load -> {
                        long start = System.nanoTime();
                        scaleUp();
                        enlargeVolumes();
                        deployAgain();
                        load.writesGoOn();
                        replaceMachine();
                        scaleDown();
                        return Duration.ofNanos(System.nanoTime() - start);
                    },
                    "THINK_SECONDS=2");
        }

        private void install() throws Exception {
            deploy("1");
            awaitMembers("installed", 3);
            assertThat(gke.machineCount()).isEqualTo(3);
            assertThat(cluster.pods()).map(cluster.nodes()::machine).doesNotHaveDuplicates();
            assertThat(cluster.nodes().psql("orders-0").query("SELECT version()"))
                    .startsWith("PostgreSQL");
        }

        private void scaleUp() throws Exception {
            kubectl("scale", "osc/orders", "--replicas=5");
            awaitMembers("scaled up", 5);
            assertThat(gke.machineCount()).isEqualTo(promises.machinesForFive());
        }

        private void enlargeVolumes() throws Exception {
            var pods = cluster.nodes().uids();
            kubectl("patch", "osc/orders", "--type=merge", "--patch=spec: {storage: {size: 120Gi}}");
            gke.await("larger volumes", () -> cluster.volumes().haveSize("120Gi"));
            awaitMembers("enlarged", 5);
            assertThat(cluster.nodes().uids()).as("no pod was recreated").isEqualTo(pods);
        }

        private void deployAgain() throws Exception {
            var volumes = cluster.volumes().sizes();
            deploy("2");
            awaitMembers("deployed again", 5);
            assertThat(cluster.pods()).map(cluster.nodes()::image).containsOnly(REPOSITORY + "/node:2");
            assertThat(cluster.volumes().sizes()).isEqualTo(volumes);
        }

        private void replaceMachine() throws Exception {
            var nodes = cluster.nodes();
            var members = cluster.resource().members();
            String client = nodes.machine("psql");
            String machine = cluster.pods().stream()
                    .map(nodes::machine)
                    .filter(found -> !found.equals(client))
                    .findFirst()
                    .orElseThrow();
            gke.replace(machine, KUBERNETES.machines());
            awaitMembers("machine replaced", 5);
            assertThat(cluster.pods()).map(nodes::machine).doesNotContain(machine);
            assertThat(cluster.resource().members())
                    .as("no member was replaced")
                    .isEqualTo(members);
            assertThat(gke.machineCount()).isEqualTo(promises.machinesForFive());
        }

        private void scaleDown() throws Exception {
            kubectl("scale", "osc/orders", "--replicas=3");
            awaitMembers("scaled down", 3);
            cluster.volumes().awaitCount(3);
            gke.await("the disks of three members", () -> gke.diskCount() == promises.disksAfterScalingDown());
        }

        /** Without a bucket, because the nodes would turn to Google. */
        private void deploy(String tag) throws Exception {
            String script = PROJECT.resolve("gcp/deploy.sh").toString();
            Commands.run(List.of(script, "--env", promises.environment(), "--repository", REPOSITORY, "--tag", tag));
        }

        private void awaitMembers(String step, int members) throws Exception {
            gke.await(step, () -> cluster.isReady(members));
            System.out.printf("%tT %s: %s%n", LocalTime.now(ZoneOffset.UTC), promises.environment(), step);
            kubectl("get", "pods", "--output=wide");
            assertThat(cluster.resource().isFalse("MembersSpread"))
                    .as("one machine or zone has a majority")
                    .isNotEqualTo(promises.spread());
            if (promises.spread()) {
                assertThat(cluster.pods().stream().collect(Collectors.groupingBy(this::zoneOf, Collectors.counting())))
                        .as("members in each zone")
                        .allSatisfy((_, count) -> assertThat(count).isLessThanOrEqualTo(members / 2));
            }
        }

        private String zoneOf(String pod) {
            var machine = KUBERNETES.client().nodes().withName(cluster.nodes().machine(pod));
            return Objects.requireNonNull(
                    machine.require().getMetadata().getLabels().get("topology.kubernetes.io/zone"));
        }
    }
}
