package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pods fail under a constant load. Each acknowledged write must exist once on every node, and the former leader keeps its data. */
class FailoverIT {
    private static final String STANDBY = "step=standby-started";
    private static final String REJOINED_DIRECTLY = "step=rejoined-directly";
    private static final String REWOUND = "step=rewound";
    private static final String SNAPSHOT = "step=snapshot-installed";

    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    @Test
    void deletedLeaderPodLosesNoWrites() throws Exception {
        String log = loseTheLeader("deleted", Duration.ofMinutes(2));

        assertThat(log)
                .as("a handover needs no rewind and no snapshot")
                .contains(STANDBY)
                .doesNotContain(REWOUND, SNAPSHOT);
    }

    @Test
    void killedLeaderPodLosesNoWrites() throws Exception {
        String log = loseTheLeader("killed", Duration.ZERO);

        assertThat(log)
                .as("the node rejoins without a snapshot")
                .containsAnyOf(REWOUND, REJOINED_DIRECTLY)
                .doesNotContain(SNAPSHOT);
    }

    /** Returns the log of the node in the new pod. */
    private static String loseTheLeader(String how, Duration grace) throws Exception {
        Installation cluster = KUBERNETES.shared();
        String leader = cluster.leader();
        UnderLoad.run(cluster, "leader's pod " + how, load -> {
            String lost = cluster.nodes().uid(leader);
            long start = System.nanoTime();
            cluster.nodes().delete(leader, grace);
            cluster.nodes().awaitAnother(leader, lost);
            return load.readySince(start);
        });
        return cluster.nodes().log(leader);
    }
}
