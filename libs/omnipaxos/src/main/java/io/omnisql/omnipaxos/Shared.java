package io.omnisql.omnipaxos;

/** The objects that the leader and the follower part of {@link SequencePaxos} share. */
record Shared(
        Members members, Quorum quorum, Settings settings, Acceptor acceptor, Outbox outbox, Proposals proposals) {

    ReplicatedLog log() {
        return acceptor.log();
    }

    /** Raises the decided index and settles the proposals that it covers. */
    void decide(long decidedIndex) {
        if (decidedIndex > log().decidedIndex()) {
            log().raiseDecided(decidedIndex);
            proposals.settle(decidedIndex);
        }
    }

    /**
     * Sends decided entries that are no longer in memory to a member that lacks them: the host reads them from disk. If they
     * are deleted there too, this node notifies the member that it needs a snapshot.
     */
    void catchUp(int member, Ballot ballot, long from) {
        if (from < log().compactedIndex()) {
            outbox.send(member, new Message.SnapshotRequired(ballot.configurationId(), log().compactedIndex()));
            return;
        }
        long until = Math.min(acceptor.readableIndex(), from + settings.catchUpEntriesMax());
        outbox.catchUp(member, ballot, from, until);
    }
}
