package io.omnisql.node.cluster.campaign;

import static io.omnisql.testkit.TestCluster.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.omnisql.admin.client.AdminException;
import io.omnisql.node.cluster.Administration;
import io.omnisql.node.cluster.campaign.feature.Clients;
import io.omnisql.testkit.TestCluster;
import io.omnisql.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** An administrator's requests, which faults interrupt. */
final class Requests {
    private static final int NEWCOMER = 4;

    /** About as long as a handover or a change of members takes. */
    private static final Duration REQUEST_TIME = Duration.ofMillis(400);

    private final TestCluster cluster;
    private final OverlappingFaults overlapping;
    private final Administration administration;

    Requests(TestCluster cluster, OverlappingFaults overlapping) {
        this.cluster = cluster;
        this.overlapping = overlapping;
        this.administration = new Administration(cluster);
    }

    void handOver(TestNode via) {
        untilAccepted(() -> administration.handOver(via.id()));
        interrupt(() -> via.order("/admin/v1/leadership", "{}"));
    }

    void addAndRemoveMember() throws IOException {
        TestNode newcomer = cluster.addNode(NEWCOMER);
        administration.join(NEWCOMER);
        reconfigure(Stream.concat(Clients.MEMBERS.stream(), Stream.of(NEWCOMER)).toList());
        reconfigure(Clients.MEMBERS);
        administration.awaitState(NEWCOMER, "Retired");
        cluster.removeNode(NEWCOMER);
        newcomer.emptyFolder();
    }

    private void reconfigure(List<Integer> members) {
        String order = administration.reconfiguration(1, members);
        Callable<HttpResponse<String>> request = () -> cluster.node(1).order("/admin/v1/reconfigure", order);
        interrupt(request);
        untilAccepted(() -> Administration.accepted(request.call()));
        members.forEach(member -> administration.awaitState(member, "Voting"));
    }

    /** A request is refused while the leader changes, which a busy machine can cause at any time. */
    private static void untilAccepted(ThrowingRunnable request) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(AdminException.Refused.class)
                .untilAsserted(request);
    }

    /** Injects faults while the request runs. It may fail or get no answer. */
    private void interrupt(Callable<?> request) {
        try (var client = Executors.newSingleThreadExecutor()) {
            var _ = client.submit(request);
            overlapping.inject(2, REQUEST_TIME);
            cluster.recover(Clients.MEMBERS);
        }
    }
}
