package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The files of a fenced member can be read and do not change, while the other members serve clients. */
@Tag("long")
class FencingIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    private static String checksums(Installation cluster, String pod) {
        return cluster.nodes()
                .exec(
                        pod,
                        "fence",
                        "sh",
                        "-c",
                        "cd /var/lib/omnisql/data && find log postgresql/pgdata/global -type f -exec cksum {} + | sort");
    }

    @Test
    void fencedLeaderKeepsItsFilesAndReturnsAsTheSameMember() throws Exception {
        Installation cluster = KUBERNETES.shared();
        String pod = cluster.leader();
        var members = cluster.resource().members();

        UnderLoad.run(cluster, "the leader fenced and released", load -> {
            long start = System.nanoTime();
            cluster.resource().change("fencedOrdinal: " + pod.substring(pod.lastIndexOf('-') + 1));
            cluster.resource().awaitCondition("Ready", "reason", "Fenced");
            String files = checksums(cluster, pod);
            assertThat(files).contains("pg_control");
            assertThatThrownBy(() -> cluster.nodes().exec(pod, "fence", "touch", "/var/lib/omnisql/data/new"))
                    .hasMessageContaining("Read-only file system");

            String uid = cluster.nodes().uid(pod);
            cluster.nodes().delete(pod, Duration.ofMinutes(2));
            cluster.nodes().awaitAnother(pod, uid);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> !cluster.nodes().runningContainers(pod).isEmpty());
            load.writesGoOn();

            assertThat(cluster.nodes().runningContainers(pod)).containsExactly("fence");
            assertThat(checksums(cluster, pod)).isEqualTo(files);
            cluster.resource().change("fencedOrdinal: null");
            return load.readySince(start);
        });

        assertThat(cluster.resource().members()).isEqualTo(members);
    }
}
