package io.omnisql.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.node.gateway.GatewayMessages.Await;
import io.omnisql.node.gateway.GatewayMessages.Bookmark;
import io.omnisql.node.gateway.GatewayMessages.Offer;
import io.omnisql.node.gateway.GatewayMessages.Report;
import io.omnisql.node.gateway.GatewayMessages.Shown;
import io.omnisql.node.replication.decided.LogPoint;
import io.omnisql.node.replication.decided.Timeline;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.session.cluster.ReadGrant;
import io.omnisql.session.cluster.ReadRequest;
import io.omnisql.session.cluster.Replication;
import io.omnisql.session.cluster.Term;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member 1 leads. The test answers the gateway's calls. */
class MemberServersTest {
    private final MemberReports reports = new MemberReports();
    private final Deque<Call> calls = new ArrayDeque<>();
    private final Map<Long, MemberServer> byMember = new HashMap<>();
    private long nanos;
    private long term = 1;
    private final MemberServers servers = new MemberServers(
            (member, await) -> {
                calls.add(new Call(member.value(), await, new CompletableFuture<>()));
                return calls.getLast().answer;
            },
            () -> nanos);

    private record Call(long member, Await await, CompletableFuture<Shown> answer) {}

    @BeforeEach
    void connect() {
        for (int member = 1; member <= 3; member++) {
            report(member, 10, true);
        }
        for (int session = 0; session < 3; session++) {
            MemberServer chosen = Objects.requireNonNull(servers.choose());
            byMember.put(chosen.node().value(), chosen);
        }
    }

    private void report(int member, long index, boolean takesReads) {
        var timelines = List.of(new Timeline(1, 0, new UUID(0, 1), 7));
        var point = new LogPoint(index, 1, new Term(new NodeId(1), term), timelines, 0, 0);
        var offer = new Offer(member == 1 ? null : new UUID(0, member), new Shown(index, 0), takesReads);
        var decided = new Bookmark(new UUID(0, 1), index, point);
        reports.received(
                "m" + member, new Report(new NodeId(member), decided, 0, false, List.of(), 0, 0, null, offer), nanos);
        servers.update(reports.belief());
    }

    private MemberServer at(long member) {
        return Objects.requireNonNull(byMember.get(member));
    }

    private CompletableFuture<ReadGrant> read(int member, ReadLevel level, long notBefore) {
        var read = new ReadRequest(
                level, notBefore, Duration.ZERO, nanos + Duration.ofHours(1).toNanos());
        return servers.await(at(member), read).toCompletableFuture();
    }

    private Await answer(int member, long index, long catalogVersion) {
        Call call = calls.remove();
        assertThat(call.member).isEqualTo(member);
        call.answer.complete(new Shown(index, catalogVersion));
        return call.await;
    }

    @Test
    void sessionsThatBeginTogetherGoToAllMembers() {
        assertThat(byMember).containsOnlyKeys(1L, 2L, 3L);
    }

    @Test
    void linearizableReadsShareOnlyAConfirmationThatBeginsAfterThem() {
        var first = read(2, ReadLevel.LINEARIZABLE, 0);
        var later = List.of(read(1, ReadLevel.LINEARIZABLE, 0), read(3, ReadLevel.LINEARIZABLE, 0));

        assertThat(answer(1, 10, 0).confirms()).isTrue();
        assertThat(first).isCompleted();
        assertThat(later).noneMatch(CompletableFuture::isDone);

        answer(1, 10, 0);
        assertThat(later).allSatisfy(read -> assertThat(read).isCompleted());
        assertThat(calls).isEmpty();
    }

    @Test
    void standbyMustReachTheConfirmedIndexAndTellsItsCatalogThen() {
        var read = read(2, ReadLevel.LINEARIZABLE, 0);
        answer(1, 15, 14);
        assertThat(read).isNotDone();

        assertThat(answer(2, 15, 14).index()).isEqualTo(15);

        assertThat(read).isCompleted();
        assertThat(at(2).catalogVersion()).isEqualTo(14);
    }

    @Test
    void localReadAsksItsStandbyForTheCatalogButNotTheLeader() {
        assertThat(read(1, ReadLevel.LOCAL, 0)).isCompleted();
        var read = read(2, ReadLevel.LOCAL, 0);
        assertThat(read).isNotDone();

        answer(2, 12, Replication.CATALOG_CHANGING);

        assertThat(read).isCompleted();
        assertThat(at(2).catalogVersion()).isEqualTo(12);
    }

    @Test
    void reportDoesNotProveThatThePrimaryShowsAnIndex() {
        var read = read(1, ReadLevel.LOCAL, 10);
        assertThat(read).isNotDone();

        answer(1, 10, 0);

        assertThat(read).isCompleted();
    }

    @Test
    void indexOfAnEarlierLogIsMetByAConfirmation() {
        var read = read(2, ReadLevel.LOCAL, 5_000);

        assertThat(answer(1, 10, 0).confirms()).isTrue();

        assertThat(read).isCompleted();
    }

    @Test
    void standbyThatMissesAnIndexFailsOnlyThoseReadsAndPauses() {
        report(1, 20, true);
        var _ = read(2, ReadLevel.LOCAL, 0);
        var modest = read(2, ReadLevel.LOCAL, 11);
        var demanding = read(2, ReadLevel.LOCAL, 20);
        answer(2, 10, 0);

        assertThat(answer(2, 12, 0).index()).isEqualTo(20);

        assertThat(modest).isCompleted();
        assertThat(demanding).isCompletedExceptionally();
        assertThat(servers.takesReads(at(2))).isFalse();
        nanos += MemberServer.FAILURE_PAUSE.toNanos();
        assertThat(servers.takesReads(at(2))).isTrue();
    }

    @Test
    void laggingOrDrainingMemberGetsNoReads() {
        for (int second = 0; second < 2; second++) {
            nanos += MemberServers.LAG_MAX.toNanos();
            report(1, 20, true);
        }
        report(3, 20, false);

        assertThat(byMember.values()).filteredOn(servers::takesReads).containsExactly(at(1));
        report(2, 20, true);
        assertThat(servers.takesReads(at(2))).isTrue();
    }

    @Test
    void readsDoNotWaitForAFormerLeaderOrALostMember() {
        var confirmed = read(2, ReadLevel.LINEARIZABLE, 0);
        var local = read(3, ReadLevel.LOCAL, 0);

        term = 2;
        report(2, 11, true);
        reports.disconnected("m3");

        assertThat(servers.update(reports.belief())).isTrue();
        assertThat(confirmed).isCompletedExceptionally();
        assertThat(local).isCompletedExceptionally();
        assertThat(byMember.values()).filteredOn(MemberServer::isCurrent).containsExactly(at(2));
    }

    @Test
    void busySessionsSpreadOutAndThenStay() {
        List<MemberServer> sessions = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            sessions.add(at(1));
            servers.running(new NodeId(1)).incrementAndGet();
        }

        assertThat(movesIn(Duration.ofSeconds(10), sessions)).isBetween(15, 24);

        assertThat(byMember.keySet())
                .allSatisfy(member ->
                        assertThat(servers.running(new NodeId(member))).hasValueBetween(8, 12));
        assertThat(movesIn(Duration.ofSeconds(10), sessions)).isZero();
    }

    /** Each session always has a request under way, and they take turns. */
    private int movesIn(Duration time, List<MemberServer> sessions) {
        int moves = 0;
        for (int millis = 0; millis < time.toMillis(); millis += 3) {
            nanos += Duration.ofMillis(3).toNanos();
            int session = millis / 3 % sessions.size();
            MemberServer next = servers.lessBusyThan(sessions.get(session));
            if (next != null) {
                servers.running(sessions.set(session, next).node()).decrementAndGet();
                servers.running(next.node()).incrementAndGet();
                moves++;
            }
        }
        return moves;
    }
}
