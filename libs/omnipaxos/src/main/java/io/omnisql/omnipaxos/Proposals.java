package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Output.ProposalOutcome;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/**
 * This node's own proposals with an open outcome. All of them belong to the promised ballot: when the promise changes, all
 * are superseded. So if the leader reports a slot and that slot is decided under the same promise, it holds this proposal.
 */
final class Proposals {
    /** A forwarded proposal without an answer is given up after this many resend periods. */
    static final int UNANSWERED_PERIODS_MAX = 2;

    private final int openMax;
    private final Outbox outbox;
    private final TreeMap<Long, Long> forwarded = new TreeMap<>(); // Id to the period in which it was sent.
    private final TreeMap<Long, Long> placed = new TreeMap<>(); // Slot to id.

    Proposals(int openMax, Outbox outbox) {
        this.openMax = openMax;
        this.outbox = outbox;
    }

    boolean isFull() {
        return forwarded.size() + placed.size() >= openMax;
    }

    void forwarded(long proposalId, long period) {
        if (forwarded.putIfAbsent(proposalId, period) != null) {
            throw new IllegalArgumentException("Proposal id " + proposalId + " is in use");
        }
    }

    void placed(long proposalId, Ballot ballot, long slot) {
        outbox.report(new ProposalOutcome.Placed(proposalId, ballot, slot));
        placed.put(slot, proposalId);
    }

    /**
     * Handles the leader's answer to a forwarded proposal. A second answer to the same proposal is a duplicate and is
     * ignored.
     */
    void answered(Message.ForwardOutcome outcome, long decidedIndex) {
        if (forwarded.remove(outcome.proposalId()) == null) {
            return;
        }
        if (outcome.slot() < 0) {
            superseded(outcome.proposalId());
            return;
        }
        placed(outcome.proposalId(), outcome.ballot(), outcome.slot());
        settle(decidedIndex);
    }

    void settle(long decidedIndex) {
        while (!placed.isEmpty() && placed.firstKey() < decidedIndex) {
            Map.Entry<Long, Long> first = placed.pollFirstEntry();
            outbox.report(new ProposalOutcome.Decided(first.getValue(), first.getKey()));
        }
    }

    /** The connection to the leader broke, so forwarded proposals without an answer may be lost. */
    void supersedeUnanswered() {
        forwarded.keySet().forEach(this::superseded);
        forwarded.clear();
    }

    /** Another ballot is promised. */
    void supersedeAll() {
        supersedeUnanswered();
        placed.values().forEach(this::superseded);
        placed.clear();
    }

    void superseded(long proposalId) {
        outbox.report(new ProposalOutcome.Superseded(proposalId));
    }

    /** Supersedes forwarded proposals that have waited too long for an answer. */
    void expire(long period) {
        Iterator<Map.Entry<Long, Long>> entries = forwarded.entrySet().iterator();
        while (entries.hasNext()) {
            Map.Entry<Long, Long> entry = entries.next();
            if (period - entry.getValue() >= UNANSWERED_PERIODS_MAX) {
                superseded(entry.getKey());
                entries.remove();
            }
        }
    }
}
