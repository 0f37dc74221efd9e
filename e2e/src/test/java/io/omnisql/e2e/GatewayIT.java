package io.omnisql.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.e2e.support.Installation;
import io.omnisql.e2e.support.OnKubernetes;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients of the gateways keep one connection each and repeat nothing, while the members change. */
@Tag("long")
class GatewayIT {
    @RegisterExtension
    static final OnKubernetes KUBERNETES = new OnKubernetes();

    /** Other classes expect the usual image. */
    @AfterAll
    static void removeTheCluster() {
        KUBERNETES.closeShared();
    }

    @Test
    void clientsNoticeNoUpdateNoScalingAndNoKilledLeader() throws Exception {
        Installation cluster = KUBERNETES.shared();
        String image = KUBERNETES.nextNode();
        var members = cluster.nodes().uids();
        cluster.resource().change("gateway: {replicas: 2}");
        cluster.resource().awaitCondition("GatewaysReady", "status", "True");
        var gateways = cluster.gateways().uids();
        assertThat(cluster.nodes().uids()).as("no member has restarted").isEqualTo(members);

        unnoticed(cluster, "rolling update", _ -> {
            cluster.resource().change("images: {node: '%s'}".formatted(image));
            return cluster.awaitReady();
        });
        assertThat(cluster.pods()).map(cluster.nodes()::image).containsOnly(image);
        unnoticed(cluster, "3 to 5 voters and back", load -> {
            cluster.resource().scale(5);
            Duration up = cluster.awaitReady(5);
            load.writesGoOn();
            cluster.resource().scale(3);
            return up.plus(cluster.awaitReady(3));
        });
        unnoticed(cluster, "leader's pod killed", load -> {
            String leader = cluster.leader();
            String lost = cluster.nodes().uid(leader);
            long start = System.nanoTime();
            cluster.nodes().delete(leader, Duration.ZERO);
            cluster.nodes().awaitAnother(leader, lost);
            return load.readySince(start);
        });
        assertThat(cluster.gateways().uids()).as("no gateway has restarted").isEqualTo(gateways);

        cluster.resource().change("gateway: null");
        cluster.gateways().awaitNone();
        assertThat(cluster.psql().query("SELECT 1")).isEqualTo("1");
    }

    private static void unnoticed(Installation cluster, String what, UnderLoad.Act act) throws Exception {
        var outcome = UnderLoad.run(cluster, what + " behind gateways", act, "KEEP_CONNECTION=true");

        assertThat(outcome.errors()).as(what).isEmpty();
        assertThat(outcome.acknowledged()).as(what).isEqualTo(outcome.tried());
    }
}
