package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A pod leaves the Services before its node refuses clients. The writers open a new connection for each row. */
@Tag("long")
class NewConnectionsIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void scalingDownAndDeletingTheLeaderRefuseNoConnection() throws Exception {
        Installation cluster = KUBERNETES.shared();
        cluster.resource().scale(5);
        cluster.awaitReady(5);

        var outcome = UnderLoad.run(cluster, "5 to 3 voters, then the leader's pod deleted", load -> {
            long start = System.nanoTime();
            cluster.resource().scale(3);
            cluster.awaitReady();
            String leader = cluster.leader();
            String uid = cluster.nodes().uid(leader);
            cluster.nodes().delete(leader, Duration.ofMinutes(2));
            cluster.nodes().awaitAnother(leader, uid);
            return load.readySince(start);
        });

        assertThat(outcome.errors()).noneMatch(line -> line.contains("connection to server at"));
    }
}
