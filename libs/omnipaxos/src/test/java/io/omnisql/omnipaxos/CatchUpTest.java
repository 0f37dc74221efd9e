package io.omnisql.omnipaxos;

import static io.omnisql.omnipaxos.ReplicaGroup.entry;
import static io.omnisql.omnipaxos.ReplicaGroup.kind;
import static io.omnisql.omnipaxos.ReplicaGroup.touching;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.omnisql.omnipaxos.Message.AcceptSync;
import io.omnisql.omnipaxos.Message.DecidedEntries;
import io.omnisql.omnipaxos.Message.Prepare;
import io.omnisql.omnipaxos.Message.Promise;
import io.omnisql.omnipaxos.Status.Phase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Logs that lag so far that the missing entries are no longer in the memory of their peer. */
class CatchUpTest {
    /** About three entries stay in memory, and a catch-up step has four. */
    private static final Settings SMALL = new Settings(0, 1, 10, 100, 4, 1_000, 1L << 20);

    private final ReplicaGroup group = ReplicaGroup.of(SMALL, 1, 2, 3);

    @Test
    void laggingFollowerCatchesUpInStepsBeforeItsSync() {
        group.elect(3);
        List<Entry> all = proposeWithout(1, 3, 10);

        settleWithCatchUps(40);

        assertThat(group.node(1).log()).isEqualTo(all);
        assertThat(group.node(1).decided).isEqualTo(all);
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.ACCEPT);
    }

    @Test
    void laggingLeaderCatchesUpFromTheMostAdvancedFollower() {
        group.elect(3);
        List<Entry> all = proposeWithout(1, 3, 10);
        group.node(1).core.tryBecomeLeader();
        group.node(1).settle();

        settleWithCatchUps(40);
        group.propose(1, 100, "new");
        group.deliverAll();

        all.add(entry("new"));
        assertThat(group.node(1).status().isLeading()).isTrue();
        assertThat(group.node(1).log()).isEqualTo(all);
        assertThat(group.node(3).log()).isEqualTo(all);
    }

    @Test
    void lostCatchUpIsRequestedAgain() {
        group.elect(3);
        List<Entry> all = proposeWithout(1, 3, 10);
        group.ticks(25);
        assertThat(group.node(3).catchUps).hasSizeGreaterThan(1);
        group.node(3).catchUps.clear();

        settleWithCatchUps(40);

        assertThat(group.node(1).decided).isEqualTo(all);
    }

    /** Otherwise each repetition would start another catch-up through the whole log. */
    @Test
    void repeatedCatchUpStepIsNotAnswered() {
        Follower follower = follower(4);
        DecidedEntries step = new DecidedEntries(round(4), 0, entries("a", "b"));
        follower.onDecidedEntries(step);
        outbox.take(0, List.of(), 0, List.of());

        follower.onDecidedEntries(step);

        assertThat(outbox.take(0, List.of(), 0, List.of()).afterDurable()).isEmpty();
    }

    @Test
    void promiseIsNotResentWhileCatchUpProgresses() {
        Follower follower = follower(4);
        follower.onDecidedEntries(new DecidedEntries(round(4), 0, entries("a", "b")));
        outbox.take(0, List.of(), 0, List.of());

        follower.resend();
        List<Output.Outgoing> soon = outbox.take(0, List.of(), 0, List.of()).afterDurable();
        follower.resend();
        List<Output.Outgoing> later = outbox.take(0, List.of(), 0, List.of()).afterDurable();

        assertThat(soon).isEmpty();
        assertThat(later).extracting(Output.Outgoing::message).hasOnlyElementsOfType(Promise.class);
    }

    @Test
    void decidedEntriesReplaceAConflictingTail() {
        Follower follower = follower(4, "a", "b", "x", "y", "z");

        follower.onDecidedEntries(new DecidedEntries(round(4), 0, entries("a", "b", "c")));

        assertThat(log.entries(0, log.acceptedIndex())).isEqualTo(entries("a", "b", "c"));
        assertThat(log.decidedIndex()).isEqualTo(3);
        assertThat(acceptor.acceptedRound()).isEqualTo(round(2));
    }

    @Test
    void decidedEntriesKeepALongerMatchingLog() {
        Follower follower = follower(4, "a", "b", "c", "d");

        follower.onDecidedEntries(new DecidedEntries(round(4), 0, entries("a", "b")));

        assertThat(log.entries(0, log.acceptedIndex())).isEqualTo(entries("a", "b", "c", "d"));
        assertThat(log.decidedIndex()).isEqualTo(2);
    }

    @Test
    void decidedEntriesExtendAShorterLog() {
        Follower follower = follower(4, "a");

        follower.onDecidedEntries(new DecidedEntries(round(4), 0, entries("a", "b", "c")));

        assertThat(log.entries(0, log.acceptedIndex())).isEqualTo(entries("a", "b", "c"));
    }

    @Test
    void decidedEntriesAfterAGapAreIgnored() {
        Follower follower = follower(4, "a", "b");

        follower.onDecidedEntries(new DecidedEntries(round(4), 1, entries("b")));

        assertThat(log.decidedIndex()).isZero();
    }

    @Test
    void conflictWithinTheSendersRoundStopsTheNode() {
        Follower follower = follower(2, "a", "b");

        assertThatThrownBy(() -> follower.onDecidedEntries(new DecidedEntries(round(2), 0, entries("a", "c"))))
                .isInstanceOf(InvariantViolation.class);
    }

    /** A delayed Prepare may describe a log that the leader has extended since. */
    @Test
    void leaderThatHasCaughtUpSendsANewPrepare() {
        group.elect(3);
        proposeWithout(1, 3, 10);
        settleWithCatchUps(40);
        Ballot ballot = group.node(3).status().promise();
        group.arrive(new ReplicaGroup.MessageInFlight(1, 3, new DecidedEntries(ballot, 0, List.of())));

        assertThat(group.wire()).filteredOn(kind(Prepare.class)).hasSize(1);
        settleWithCatchUps(12);
        assertThat(group.node(1).status().phase()).isEqualTo(Phase.ACCEPT);
    }

    /** An AcceptSync from before a catch-up ends below the current decided index. */
    @Test
    void lateSyncDoesNotTruncateDecidedEntries() {
        Follower follower = follower(4, "a");
        AcceptSync late = new AcceptSync(round(4), new Message.Sequence(1, 1), 1, new Message.LogSync(1, entries("b")));

        follower.onDecidedEntries(new DecidedEntries(round(4), 0, entries("a", "b", "c")));
        follower.onAcceptSync(1, late);

        assertThat(log.acceptedIndex()).isEqualTo(3);
        assertThat(follower.phase()).isEqualTo(Phase.PREPARE);
    }

    @Test
    void synchronisedFollowerDoesNotSendItsLeaderACatchUp() {
        Follower follower = follower(2, "a", "b", "c", "d", "e", "f");
        log.raiseDecided(6);
        log.forget(6, 1);
        outbox.take(0, List.of(), 0, List.of());

        follower.onPrepare(new Prepare(round(2), Ballot.none(1), 0, 0));

        Output output = outbox.take(0, List.of(), 0, List.of());
        assertThat(output.catchUps()).isEmpty();
        assertThat(output.afterDurable()).extracting(Output.Outgoing::message).hasOnlyElementsOfType(Promise.class);
    }

    private final Members members =
            new Members(new NodeId(1), Configuration.ofMajorities(1, List.of(new NodeId(1), new NodeId(2))));
    private final ConfigurationState state =
            ConfigurationState.initial(Configuration.ofMajorities(1, List.of(new NodeId(1), new NodeId(2))));
    private final Outbox outbox = new Outbox();
    private Acceptor acceptor = new Acceptor(state, DurableState.empty(1));
    private ReplicatedLog log = acceptor.log();

    /** Returns a follower in the prepare phase of round {@code promised}, with an undecided log of round 2. */
    private Follower follower(long promised, String... texts) {
        acceptor = new Acceptor(state, new DurableState(state, round(promised), round(2), 0, 0, 0, entries(texts)));
        outbox.serve(members);
        log = acceptor.log();
        Shared shared = new Shared(members, Quorum.majority(2), SMALL, acceptor, outbox, new Proposals(10, outbox));
        Follower follower = new Follower(shared);
        follower.onPrepare(new Prepare(round(promised), round(3), 9, 9));
        return follower;
    }

    private static Ballot round(long number) {
        return new Ballot(1, number, 0, 2);
    }

    private static List<Entry> entries(String... texts) {
        List<Entry> entries = new ArrayList<>();
        for (String text : texts) {
            entries.add(entry(text));
        }
        return entries;
    }

    private List<Entry> proposeWithout(long absent, long leader, int count) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String text = "entry" + i;
            group.propose(leader, i, text);
            group.deliver(touching(absent).negate());
            group.drop(touching(absent));
            entries.add(entry(text));
        }
        return entries;
    }

    /** Ticks, and answers requests for catch-ups like a host. */
    private void settleWithCatchUps(int ticks) {
        for (int i = 0; i < ticks; i++) {
            group.ticks(1);
            for (long node = 1; node <= 3; node++) {
                ReplicaGroup.TestHost host = group.node(node);
                for (Output.CatchUp catchUp : List.copyOf(host.catchUps)) {
                    group.arrive(
                            new ReplicaGroup.MessageInFlight(node, catchUp.to().value(), host.disk.read(catchUp)));
                }
                host.catchUps.clear();
            }
        }
        group.deliverAll();
    }
}
