package io.omnisql.node.cluster.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.NodeId;
import io.vertx.core.Future;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** After a failover, all sessions of a member dial the new leader at once. */
class SessionStormTest {
    private static final NodeId LEADER = new NodeId(1);
    private static final int SESSIONS = 3 * PeerPort.UNVERIFIED_MAX;

    @AutoClose
    private final TestNodes nodes = new TestNodes(2);

    @Test
    void leaderRefusesNoSessionOfAMember() throws IOException {
        var _ = nodes.start(1, new RecordingInbox());
        PeerTransport member = nodes.start(2, new RecordingInbox());
        TestNodes.awaitConnected(member, 1);

        assertThat(openAll(member))
                .succeedsWithin(Duration.ofMinutes(1))
                .satisfies(dials -> assertThat(dials).allMatch(Future::succeeded));
    }

    @Test
    void failedDialsLeaveTheirPlaceToOthers() throws IOException {
        PeerTransport member = nodes.start(2, new RecordingInbox());

        assertThat(openAll(member))
                .succeedsWithin(Duration.ofMinutes(1))
                .satisfies(dials -> assertThat(dials).allMatch(Future::failed));
    }

    private CompletableFuture<List<Future<NetSocket>>> openAll(PeerTransport member) {
        var ended = new CompletableFuture<List<Future<NetSocket>>>();
        nodes.vertx.runOnContext(ignored -> {
            List<Future<NetSocket>> dials = Stream.generate(() -> member.openSession(LEADER))
                    .limit(SESSIONS)
                    .toList();
            var _ = Future.join(dials).onComplete(all -> ended.complete(dials));
        });
        return ended;
    }
}
