package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broken image stops only one pod, and the former image repairs it. */
@Tag("long")
class ImageIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void brokenImageStopsOnlyOnePodUntilItIsCorrected() throws Exception {
        Installation cluster = KUBERNETES.shared();
        String good = cluster.nodes().image(cluster.leader());
        String broken = good + "-that-does-not-exist";
        cluster.resource().change("rollout: {progressDeadlineSeconds: 30}");
        cluster.awaitReady();
        var before = cluster.nodes().uids();

        UnderLoad.run(cluster, "a broken image and back", load -> {
            long start = System.nanoTime();
            cluster.resource().change("images: {node: '" + broken + "'}");
            cluster.resource().awaitCondition("Progressing", "reason", "RolloutStuck");
            load.writesGoOn();
            assertThat(changed(before, cluster.nodes().uids()))
                    .as("pods of the broken image")
                    .hasSize(1);

            cluster.resource().change("images: {node: '" + good + "'}");
            return load.readySince(start);
        });

        assertThat(changed(before, cluster.nodes().uids())).as("recreated pods").hasSize(1);
        assertThat(cluster.pods())
                .allSatisfy(pod -> assertThat(cluster.nodes().image(pod)).isEqualTo(good));
    }

    private static Map<String, String> changed(Map<String, String> before, Map<String, String> after) {
        return after.entrySet().stream()
                .filter(pod -> !pod.getValue().equals(before.get(pod.getKey())))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
