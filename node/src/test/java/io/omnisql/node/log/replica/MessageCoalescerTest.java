package io.omnisql.node.log.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnisql.omnipaxos.Ballot;
import io.omnisql.omnipaxos.Configuration;
import io.omnisql.omnipaxos.Message;
import io.omnisql.omnipaxos.NodeId;
import io.omnisql.omnipaxos.Output.Outgoing;
import io.omnisql.omnipaxos.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageCoalescerTest {
    private static final long NOW = 1_000;
    private static final long DUE = NOW + MessageCoalescer.WAIT_MAX.toNanos();
    private static final NodeId PEER = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);
    private static final Ballot BALLOT = new Ballot(1, 1, 0, 1);
    private static final Message DECIDE = new Message.Decide(BALLOT, Message.Sequence.NONE, 5);
    private static final Message ACCEPTED = new Message.Accepted(BALLOT, 5);

    private static final Message ENTRIES = new Message.AcceptDecide(BALLOT, Message.Sequence.NONE, 5, List.of());

    private final List<String> links = new ArrayList<>();
    private final MessageCoalescer coalescer = new MessageCoalescer(new PeerLinks() {
        @Override
        public void send(NodeId to, Message message) {
            links.add(to + " " + message.getClass().getSimpleName());
        }

        @Override
        public void sendCoalesced(NodeId to, Message message) {
            links.add(to + " " + message.getClass().getSimpleName() + " coalesced");
        }

        @Override
        public void flush() {
            links.add("flush");
        }
    });

    private void send(NodeId to, Message message, long now) {
        coalescer.send(new Outgoing(to, message), now);
    }

    @Test
    void decidedIndexWaitsForTheNextMessage() {
        send(PEER, DECIDE, NOW);
        assertThat(coalescer.isAwaited()).isTrue();

        send(PEER, ACCEPTED, NOW + 1);

        assertThat(coalescer.isAwaited()).isFalse();
        coalescer.release(DUE);
        assertThat(links).containsExactly("2 Decide coalesced", "2 Accepted");
    }

    @Test
    void waitingTimeIsLimited() {
        send(PEER, DECIDE, NOW);
        send(OTHER, DECIDE, DUE - 1);
        send(OTHER, ACCEPTED, DUE - 1);
        assertThat(coalescer.untilRelease(Long.MAX_VALUE, NOW + 1)).isEqualTo(DUE - NOW - 1);

        coalescer.release(DUE - 1);
        assertThat(links).doesNotContain("flush");
        coalescer.release(DUE);

        assertThat(links).endsWith("flush");
        assertThat(coalescer.isAwaited()).isFalse();
        assertThat(coalescer.untilRelease(7, DUE)).isEqualTo(7);
    }

    @Test
    void peerWithWaitingClientsIsNotifiedImmediately() {
        coalescer.asks(PEER, NOW);

        send(PEER, DECIDE, NOW + 1);
        send(OTHER, DECIDE, NOW + 1);
        send(PEER, DECIDE, NOW + Duration.ofSeconds(2).toNanos());

        assertThat(links).containsExactly("2 Decide", "3 Decide coalesced", "2 Decide coalesced");
    }

    @Test
    void otherMessagesAreSentImmediately() {
        send(PEER, ACCEPTED, NOW);

        assertThat(links).containsExactly("2 Accepted");
        assertThat(coalescer.isAwaited()).isFalse();
    }

    private void decideWith(NodeId fastest) {
        var self = new NodeId(1);
        var peers = List.of(
                new Status.Peer(PEER, true, fastest.equals(PEER) ? 5 : 4),
                new Status.Peer(OTHER, true, fastest.equals(OTHER) ? 5 : 4));
        coalescer.decided(new Status(
                self,
                Configuration.ofMajorities(1, List.of(self, PEER, OTHER)),
                Status.Role.LEADER,
                Status.Phase.ACCEPT,
                BALLOT,
                BALLOT,
                self,
                5,
                5,
                0,
                0,
                true,
                false,
                10,
                peers));
    }

    private List<String> sendEntries(long now) {
        links.clear();
        send(PEER, ENTRIES, now);
        send(OTHER, ENTRIES, now);
        return links;
    }

    @Test
    void entriesWaitOnlyForThePeerThatTheLastQuorumDidNotNeed() {
        assertThat(sendEntries(NOW)).containsExactly("2 AcceptDecide", "3 AcceptDecide");
        decideWith(PEER);

        assertThat(sendEntries(NOW + 1)).containsExactly("2 AcceptDecide", "3 AcceptDecide coalesced");
    }

    @Test
    void allPeersRaceForTheNextQuorumAfterTheWaitingTime() {
        var _ = sendEntries(NOW);
        decideWith(PEER);

        assertThat(sendEntries(DUE)).containsExactly("2 AcceptDecide", "3 AcceptDecide");
        decideWith(OTHER);

        assertThat(sendEntries(DUE + 1)).containsExactly("2 AcceptDecide coalesced", "3 AcceptDecide");
    }

    @Test
    void entriesReachTheOtherPeerInTimeIfTheQuorumFallsSilent() {
        var _ = sendEntries(NOW - 1);
        decideWith(PEER);
        var _ = sendEntries(NOW);

        coalescer.release(DUE);

        assertThat(links).endsWith("3 AcceptDecide coalesced", "flush");
    }
}
