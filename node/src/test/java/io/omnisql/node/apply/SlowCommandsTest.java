package io.omnisql.node.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.omnisql.node.apply.CommitBarrier.Answer;
import io.omnisql.node.apply.Resolution.Decision;
import io.omnisql.node.gateway.AppliedResult;
import io.omnisql.omnipaxos.Entry;
import io.omnisql.omnipaxos.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Commands that take too long, with a real PostgreSQL and simulated votes of the other members. */
class SlowCommandsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<NodeId> OTHERS = List.of(new NodeId(2), new NodeId(3));
    private static final String SPIN =
            "CREATE FUNCTION spin() RETURNS text LANGUAGE plpgsql AS 'BEGIN LOOP END LOOP; END'";
    /** A function that cannot be cancelled. Only terminating its session stops it. */
    private static final String UNCANCELLABLE = "CREATE FUNCTION spin() RETURNS text LANGUAGE plpgsql AS 'BEGIN LOOP"
            + " BEGIN LOOP END LOOP; EXCEPTION WHEN query_canceled THEN NULL; END; END LOOP; END'";

    private static final String SLEEP = "INSERT INTO t SELECT 1, 'x' FROM pg_sleep(3)";

    private static AppliedNode start(Answer answer) throws IOException {
        AppliedNode node = AppliedNode.start();
        node.others = OTHERS;
        answer(node, answer);
        return node;
    }

    private static void answer(AppliedNode node, Answer answer) {
        node.peers = (peer, kind, payload, timeout) -> CompletableFuture.completedFuture(answer.encode());
    }

    private static CompletableFuture<AppliedResult> expect(AppliedNode node, int id) {
        return node.results.expect(Commands.id(id).requestId());
    }

    private static long awaitSlow(AppliedNode node, long slot) {
        await().atMost(SOON)
                .until(() -> node.applier()
                        .slowCommand()
                        .filter(slow -> slow.slot() == slot)
                        .isPresent());
        return slot;
    }

    private static Answer hold(AppliedNode node, long slot) throws Exception {
        byte[] request = ByteBuffer.allocate(Long.BYTES).putLong(slot).array();
        byte[] answer = node.applier().hold(request).toCompletableFuture().get(10, TimeUnit.SECONDS);
        return Arrays.stream(Answer.values())
                .filter(known -> known.is(answer))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitHeld(AppliedNode node, long slot) {
        await().atMost(SOON).until(() -> hold(node, slot) == Answer.HELD);
    }

    private static Entry resolution(long slot, Decision decision) {
        return new Entry.Command(new Resolution(slot, decision).encode());
    }

    private static void spinsBetweenNeighbours(AppliedNode node, String function) throws Exception {
        node.apply(Commands.id(0).ddl(function));
        CompletableFuture<AppliedResult> endless = expect(node, 2);
        CompletableFuture<AppliedResult> next = expect(node, 3);
        long first = node.log.size();
        node.decide(
                Commands.id(1).sql("INSERT INTO t VALUES (1, 'a')"),
                Commands.id(2).sql("INSERT INTO t SELECT 2, spin()"),
                Commands.id(3).sql("INSERT INTO t VALUES (3, 'c')"));

        node.applier().cancelWrite(awaitSlow(node, first + 1), false);

        assertThat(AppliedNode.sqlState(CollectedResults.get(endless))).isEqualTo("57014");
        assertThat(AppliedNode.text(CollectedResults.get(next))).contains("INSERT 0 1");
        node.awaitAll();
        assertThat(node.value("SELECT string_agg(v, ',' ORDER BY k) FROM t")).isEqualTo("a,c");
        assertThat(node.applier().slowCommand()).isEmpty();
    }

    @Test
    void endlessCommandIsCancelledWithoutAffectingOthers() throws Exception {
        try (var node = start(Answer.HELD)) {
            spinsBetweenNeighbours(node, SPIN);
            assertThat(node.applier().status().retries()).isZero();
        }
    }

    @Test
    void commandThatCatchesItsCancellationIsCancelledToo() throws Exception {
        try (var node = start(Answer.HELD)) {
            spinsBetweenNeighbours(node, UNCANCELLABLE);
        }
    }

    @Test
    void cancellationNeedsAllVotes() throws Exception {
        try (var node = start(Answer.PASSED)) {
            node.apply(Commands.id(0).ddl(SPIN));
            CompletableFuture<AppliedResult> endless = expect(node, 2);
            long slot = node.log.size();
            node.decide(Commands.id(2).sql("INSERT INTO t SELECT 2, spin()"));
            node.applier().cancelWrite(awaitSlow(node, slot), false);
            awaitHeld(node, slot);
            await().atMost(SOON)
                    .until(() -> node.applier()
                            .slowCommand()
                            .filter(slow -> slow.since().toSeconds() >= 4)
                            .isPresent());
            assertThat(node.log.size()).as("no resolution was proposed").isEqualTo(slot + 1);

            answer(node, Answer.HELD);

            assertThat(AppliedNode.sqlState(CollectedResults.get(endless))).isEqualTo("57014");
        }
    }

    @Test
    void commandCancelledByItsClientIsCancelled() throws Exception {
        try (var node = start(Answer.HELD)) {
            node.apply(Commands.id(0).ddl(SPIN));
            CompletableFuture<AppliedResult> endless = expect(node, 2);
            node.decide(Commands.id(2).sql("INSERT INTO t SELECT 2, spin()"));

            node.results.cancel(Commands.id(2).requestId());

            assertThat(AppliedNode.sqlState(CollectedResults.get(endless))).isEqualTo("57014");
        }
    }

    @Test
    void commandThatFailsOnEveryNodeIsCancelledWithItsError() throws Exception {
        try (var node = start(Answer.HELD)) {
            CompletableFuture<AppliedResult> failing = expect(node, 1);
            CompletableFuture<AppliedResult> next = expect(node, 2);

            node.decide(
                    Commands.id(1).sql("INSERT INTO t SELECT 1, int8_avg(ARRAY[1]::bigint[])::text"),
                    Commands.id(2).sql("INSERT INTO t VALUES (2, 'b')"));

            AppliedResult result = CollectedResults.get(failing);
            assertThat(AppliedNode.sqlState(result)).isEqualTo("57014");
            assertThat(AppliedNode.text(result)).contains("XX000 expected 2-element int8 array");
            assertThat(AppliedNode.text(CollectedResults.get(next))).contains("INSERT 0 1");
        }
    }

    @Test
    void commandThatFailsOnlyHereIsRetried() throws Exception {
        try (var node = start(Answer.PASSED)) {
            CompletableFuture<AppliedResult> failing = expect(node, 1);
            node.decide(Commands.id(1).sql("INSERT INTO t SELECT 1, int8_avg(ARRAY[1]::bigint[])::text"));

            await().atMost(SOON)
                    .until(() -> node.applier()
                            .slowCommand()
                            .filter(slow -> slow.since().toSeconds() >= 6)
                            .isPresent());

            assertThat(failing).isNotDone();
            assertThat(node.log.size()).as("no resolution was proposed").isEqualTo(2);
        }
    }

    @Test
    void commandCompletedAfterAVoteWaitsForTheResolution() throws Exception {
        try (var node = start(Answer.NOT_YET)) {
            CompletableFuture<AppliedResult> sleeping = expect(node, 1);
            long slot = node.log.size();
            node.decide(Commands.id(1).sql(SLEEP));
            awaitHeld(node, slot);
            assertThat(sleeping).isNotDone();

            assertThat(AppliedNode.text(CollectedResults.get(sleeping))).contains("INSERT 0 1");

            assertThat(node.log.all().get((int) slot + 1)).isEqualTo(resolution(slot, Decision.CONTINUE));
            assertThat(hold(node, slot)).isEqualTo(Answer.PASSED);
        }
    }

    @Test
    void commandCancelledByTheLogHasNoEffect() throws Exception {
        try (var node = start(Answer.NOT_YET)) {
            CompletableFuture<AppliedResult> sleeping = expect(node, 1);
            long slot = node.log.size();
            node.decide(Commands.id(1).sql(SLEEP));
            awaitHeld(node, slot);

            node.decided(resolution(slot, Decision.CANCEL));

            assertThat(AppliedNode.sqlState(CollectedResults.get(sleeping))).isEqualTo("57014");
            node.awaitAll();
            assertThat(node.value("SELECT count(*) FROM t")).isEqualTo("0");
            assertThat(AppliedNode.sqlState(node.apply(Commands.id(1).sql(SLEEP))))
                    .as("a repetition gets the same result")
                    .isEqualTo("57014");
        }
    }

    @Test
    void resolutionIsFoundAfterARestart() throws Exception {
        try (var node = start(Answer.NOT_YET)) {
            node.apply(Commands.id(0).ddl(SPIN));
            int slot = (int) node.log.size();
            node.decide(Commands.id(1).sql("INSERT INTO t SELECT 1, spin()"));
            awaitHeld(node, slot);
            node.log.add(resolution(slot, Decision.CANCEL));
            CompletableFuture<AppliedResult> next = expect(node, 2);
            node.log.add(Commands.id(2).sql("INSERT INTO t VALUES (2, 'b')").entry());

            node.restart(slot + 2);

            assertThat(AppliedNode.text(CollectedResults.get(next))).contains("INSERT 0 1");
            assertThat(node.value("SELECT string_agg(v, ',') FROM t")).isEqualTo("b");
        }
    }
}
