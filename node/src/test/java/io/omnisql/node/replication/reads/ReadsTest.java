package io.omnisql.node.replication.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.log.replica.AppliedIndex;
import io.omnisql.node.log.replica.Applier;
import io.omnisql.node.log.replica.ReplicaListener;
import io.omnisql.node.log.replica.ReplicaLoop;
import io.omnisql.node.log.storage.WalSettings;
import io.omnisql.node.log.storage.WriteAheadLog;
import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.ConfigurationState;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.OmniPaxos;
import io.omnisql.omnipaxos.Output;
import io.omnisql.omnipaxos.Settings;
import io.omnisql.omnipaxos.Status;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads at a follower whose clock is stopped. The test plays the leader. */
class ReadsTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId LEADER = new NodeId(2);
    private static final Ballot BALLOT = new Ballot(1, 5, 0, LEADER.value());
    private static final Duration NO_TICK = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
    private final ReplicaLoop loop = new ReplicaLoop(100, 1 << 20, (reason, cause) -> broken.complete(cause));
    private final Queue<Message> sent = new ConcurrentLinkedQueue<>();
    private final AppliedIndex applied = new AppliedIndex(10);
    private final Reads reads =
            new Reads(loop, applied, (peer, kind, payload, timeout) -> new CompletableFuture<>(), null, 10);
    private WriteAheadLog log;

    @BeforeEach
    void follow(@TempDir Path folder) throws IOException {
        log = WriteAheadLog.open(folder, 1, WalSettings.defaults(), loop);
        var members = Configuration.ofMajorities(1, List.of(SELF, LEADER, new NodeId(3)));
        var core = new OmniPaxos(SELF, ConfigurationState.initial(members), Settings.defaults(), log.recovered());
        var ignored = new Ignored();
        loop.start(new ReplicaLoop.Parts(
                core, log, (to, message) -> sent.add(message), ignored, ignored, Runnable::run, NO_TICK));
        loop.received(LEADER, new Message.Prepare(BALLOT, Ballot.none(1), 0, 0));
        loop.received(
                LEADER,
                new Message.AcceptSync(BALLOT, new Message.Sequence(1, 1), 0, new Message.LogSync(0, List.of())));
        await().atMost(TIMEOUT).until(() -> sent.stream().anyMatch(Message.Accepted.class::isInstance));
    }

    @AfterEach
    void close() {
        loop.close();
        log.close();
        assertThat(broken).isNotDone();
    }

    @Test
    void readThatWaitsForAnUnknownDecisionAsksTheLeaderButNeedsNoAnswer() {
        var request = new ReadRequest(ReadLevel.LOCAL, 3, Duration.ZERO, System.nanoTime() + TIMEOUT.toNanos());

        var grant = reads.await(request).toCompletableFuture();

        await().atMost(TIMEOUT).until(() -> sent.stream().anyMatch(Message.ReadIndexRequest.class::isInstance));
        assertThat(grant).isNotDone();
        applied.advance(3);
        assertThat(grant).isCompletedWithValue(new ReadGrant.Local(3));
    }

    private static final class Ignored implements Applier, ReplicaListener {
        @Override
        public void decided(long from, List<Entry> entries) {}

        @Override
        public void durable(long index) {}

        @Override
        public void notAppended(Ballot ballot) {}

        @Override
        public void read(Output.ReadOutcome outcome) {}

        @Override
        public void changed(Status status) {}

        @Override
        public void snapshotRequired(NodeId sender, long minimumIndex) {}
    }
}
