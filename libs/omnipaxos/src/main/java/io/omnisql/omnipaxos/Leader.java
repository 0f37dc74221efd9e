package io.omnisql.omnipaxos;

import io.omnisql.omnipaxos.Message.LogSync;
import io.omnisql.omnipaxos.Message.Prepare;
import io.omnisql.omnipaxos.Message.Probe;
import io.omnisql.omnipaxos.Message.Promise;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The leader part of Sequence Paxos, for one round. First the leader adopts the best log of a prepare quorum. Then it makes
 * the other logs equal to its own and decides the entries that an accept quorum has on disk.
 *
 * <p>The leader sends entries before they are on its own disk, so all disks work in parallel. Its own vote counts only after
 * they are on its disk.
 */
final class Leader {
    private static final long MESSAGE_BYTES_MAX = 1L << 20;

    private record Waiting(int member, long proposalId, Entry entry) {}

    private final Shared shared;
    private final Ballot ballot;
    private final Promises promises;
    private final AcceptedIndexes accepted;
    private final ReadIndexes reads;
    private final Stream[] streams;
    private final ArrayDeque<Waiting> buffered = new ArrayDeque<>();
    private long bufferedBytes;
    private boolean accepting;
    private long roundStartIndex;
    private Ballot adoptedRound;
    private long adoptedIndex;

    Leader(Shared shared, Ballot ballot) {
        int members = shared.members().count();
        this.shared = shared;
        this.ballot = ballot;
        this.promises = new Promises(members);
        this.accepted = new AcceptedIndexes(members, shared.quorum().accept());
        this.reads = new ReadIndexes(shared, ballot);
        this.adoptedRound = shared.acceptor().acceptedRound();
        this.streams = new Stream[members];
        for (int member = 0; member < members; member++) {
            streams[member] = new Stream(ballot);
        }
    }

    boolean isAccepting() {
        return accepting;
    }

    long roundStartIndex() {
        return roundStartIndex;
    }

    long acceptedIndexOf(int member) {
        return accepted.of(member);
    }

    /**
     * Whether the member receives every entry and has acknowledged the current session. Before that it would ignore a
     * TakeOver.
     */
    boolean isFollowing(int member) {
        return accepting && member != self() && promises.isSynced(member) && streams[member].isAnswered();
    }

    ReadIndexes reads() {
        return reads;
    }

    /** Starts the round. */
    void start() {
        promises.promised(self(), ownPromise());
        for (int member = 0; member < streams.length; member++) {
            if (member != self()) {
                prepare(member);
            }
        }
        adoptWhenPromised();
    }

    /** Ends the round: this node has promised another ballot or no longer leads. */
    void abandon() {
        reads.failAll();
        takeBuffered().forEach(this::refuse);
    }

    void onPromise(int from, Promise promise) {
        if (!promise.ballot().equals(ballot)) {
            return; // Of an earlier round.
        }
        if (accepting) {
            Invariants.check(
                    promise.decidedIndex() <= log().acceptedIndex(),
                    "peer decided %d of %d entries",
                    promise.decidedIndex(),
                    log().acceptedIndex());
            shared.decide(promise.decidedIndex());
            promises.promised(from, promise);
            bringUp(from);
            return;
        }
        promises.promised(from, promise);
        adoptWhenPromised();
    }

    /** A peer recovers, or it missed the start of this round. */
    void onPrepareRequest(int from, Message.PrepareRequest request) {
        if (request.ballot().compareTo(ballot) <= 0) {
            promises.become(from, Promises.State.NOT_PROMISED);
            prepare(from);
        }
    }

    void onNotAccepted(int from, Message.NotAccepted refusal) {
        if (refusal.ballot().compareTo(ballot) > 0) {
            promises.become(from, Promises.State.PROMISED_HIGHER);
        }
    }

    void onAccepted(int from, Message.Accepted acknowledgement) {
        if (accepting && acknowledgement.ballot().equals(ballot)) {
            accepted.raise(from, acknowledgement.acceptedIndex());
            streams[from].acknowledged(acknowledgement.acceptedIndex());
            decideChosen();
        }
    }

    /** More of this node's own log is on disk. */
    void onPersisted() {
        if (accepting) {
            accepted.raise(self(), shared.acceptor().durableIndexIn(ballot));
            decideChosen();
        }
    }

    /** A follower has a better log, but part of it is too old to be sent together with the promise. */
    void onDecidedEntries(int from, Message.DecidedEntries entries) {
        if (!entries.ballot().equals(ballot)) {
            return;
        }
        if (accepting) {
            onOutdatedPrepare(from);
        } else if (shared.acceptor().installDecided(entries.from(), entries.entries(), entries.ballot())) {
            promises.promised(self(), ownPromise());
            prepare(from);
        }
    }

    /** A member answered a Prepare that was sent before the leader adopted its log. The member needs a new Prepare. */
    void onOutdatedPrepare(int from) {
        if (accepting) {
            promises.become(from, Promises.State.NOT_PROMISED);
            prepare(from);
        }
    }

    /** Accepts a proposal of any member. Returns false if too many proposals or too many bytes are waiting. */
    boolean propose(int member, long proposalId, Entry entry) {
        Waiting proposal = new Waiting(member, proposalId, entry);
        int max = shared.settings().proposalsInFlightMax();
        if (!hasCapacityFor(entry)) {
            return false;
        }
        if (!accepting || log().isSealed()) {
            // A second reconfiguration must see the result of the first one, so it cannot wait.
            boolean mayWait = !log().isSealed() || entry instanceof Entry.Command;
            return mayWait && buffered.size() < max && buffer(proposal);
        }
        boolean hasCapacity = log().acceptedIndex() - log().decidedIndex() < (long) max * streams.length;
        if (hasCapacity) {
            place(proposal);
        }
        return hasCapacity;
    }

    /** The undecided log must fit into one message, because an AcceptSync is never split. A single entry is always accepted. */
    private boolean hasCapacityFor(Entry entry) {
        long waitingBytes = log().undecidedBytes() + bufferedBytes;
        return waitingBytes == 0
                || waitingBytes + entry.sizeBytes() <= shared.settings().undecidedBytesMax();
    }

    private boolean buffer(Waiting proposal) {
        bufferedBytes += proposal.entry().sizeBytes();
        return buffered.add(proposal);
    }

    private List<Waiting> takeBuffered() {
        List<Waiting> all = List.copyOf(buffered);
        buffered.clear();
        bufferedBytes = 0;
        return all;
    }

    boolean hasUnsent() {
        if (!accepting) {
            return false;
        }
        for (int member = 0; member < streams.length; member++) {
            if (promises.isSynced(member) && streams[member].isBehind(log())) {
                return true;
            }
        }
        return reads.canStart(roundStartIndex);
    }

    /** Creates the messages for all inputs since the last output. Under load these are few, large messages. */
    void flush() {
        if (!accepting) {
            return;
        }
        for (int member = 0; member < streams.length; member++) {
            if (promises.isSynced(member)) {
                send(member, streams[member]);
            }
        }
        if (reads.canStart(roundStartIndex)) {
            reads.start();
        }
    }

    void resend(long period) {
        for (int member = 0; member < streams.length; member++) {
            if (member != self() && promises.mustBeAsked(member)) {
                prepare(member);
            } else if (promises.isSynced(member)) {
                Probe probe = new Probe(ballot, streams[member].last(), log().decidedIndex());
                shared.outbox().send(member, probe);
            }
        }
        reads.resend(period);
    }

    private void prepare(int member) {
        Prepare prepare =
                new Prepare(ballot, shared.acceptor().acceptedRound(), log().acceptedIndex(), log().decidedIndex());
        shared.outbox().sendWhenDurable(member, prepare);
    }

    private Promise ownPromise() {
        return new Promise(
                ballot, shared.acceptor().acceptedRound(), log().acceptedIndex(), log().decidedIndex(), null);
    }

    private void adoptWhenPromised() {
        if (promises.count() < shared.quorum().prepare()) {
            return;
        }
        adopt(promises.best(promises.promiseOf(self())));
        for (int member = 0; member < streams.length; member++) {
            if (member != self() && promises.of(member) == Promises.State.PROMISED) {
                bringUp(member);
            }
        }
        decideChosen();
    }

    /** The best log of a prepare quorum contains every entry that was ever chosen. It becomes the log of this round. */
    private void adopt(Promise best) {
        LogSync sync = best.sync();
        if (sync != null) {
            shared.acceptor().install(sync);
        }
        Invariants.check(
                sync != null || best.equals(promises.promiseOf(self())), "the best promise lacks its log: %s", best);
        Invariants.check(
                best.acceptedIndex() <= log().acceptedIndex() && promises.decidedIndexMax() <= log().acceptedIndex(),
                "adopted %d entries of %s, decided elsewhere %d",
                log().acceptedIndex(),
                best,
                promises.decidedIndexMax());
        adoptedRound = best.acceptedRound();
        adoptedIndex = best.acceptedIndex();
        promises.forgetLogs();
        shared.decide(promises.decidedIndexMax());
        shared.acceptor().enterRound();
        accepting = true;
        roundStartIndex = log().acceptedIndex();
        takeBuffered().forEach(this::placeOrHold);
    }

    /**
     * Appends a buffered proposal if possible. Nothing can follow a stop sign: a command then waits until the configuration
     * ends, which refuses it. A proposal that was buffered before this log was adopted may also exceed the size limit.
     */
    private void placeOrHold(Waiting proposal) {
        boolean hasCapacity = hasCapacityFor(proposal.entry());
        if (hasCapacity && !log().isSealed()) {
            place(proposal);
        } else if (hasCapacity && proposal.entry() instanceof Entry.Command) {
            buffer(proposal);
        } else {
            refuse(proposal);
        }
    }

    /** Makes a peer's log equal to this one. If the peer is too far behind, sends decided entries first. */
    private void bringUp(int member) {
        Promise promise = promises.promiseOf(member);
        long valid = Math.min(equalPrefix(promise), log().acceptedIndex());
        if (valid < log().retainedFrom()) {
            shared.catchUp(member, ballot, promise.decidedIndex());
            return; // The peer promises again after it has received them.
        }
        LogSync sync = new LogSync(valid, log().entries(valid, log().acceptedIndex()));
        promises.become(member, Promises.State.SYNCED);
        shared.outbox().send(member, streams[member].sync(log().decidedIndex(), sync));
    }

    /**
     * Length of the prefix of a peer's log that is certainly equal to this log. A peer that accepted the adopted round may
     * have more entries than were adopted. They may differ from the entries that were appended here since, so only the
     * common part counts.
     */
    private long equalPrefix(Promise promise) {
        if (promise.acceptedRound().equals(ballot)) {
            return promise.acceptedIndex();
        }
        if (promise.acceptedRound().equals(adoptedRound)) {
            return Math.max(promise.decidedIndex(), Math.min(promise.acceptedIndex(), adoptedIndex));
        }
        return promise.decidedIndex();
    }

    private void decideChosen() {
        shared.decide(Math.min(accepted.chosenIndex(), log().acceptedIndex()));
    }

    private void send(int member, Stream stream) {
        Outbox outbox = shared.outbox();
        long decidedIndex = log().decidedIndex();
        while (stream.sentIndex() < log().acceptedIndex()) {
            long end = log().messageEnd(stream.sentIndex(), MESSAGE_BYTES_MAX);
            List<Entry> entries = log().entries(stream.sentIndex(), end);
            outbox.send(member, stream.append(decidedIndex, entries));
        }
        if (stream.isBehind(log())) {
            outbox.send(member, stream.decide(decidedIndex));
        }
    }

    private void place(Waiting proposal) {
        long slot = log().acceptedIndex();
        shared.acceptor().append(proposal.entry());
        if (proposal.member() == self()) {
            shared.proposals().placed(proposal.proposalId(), ballot, slot);
        } else {
            answer(proposal, slot);
        }
    }

    private void refuse(Waiting proposal) {
        if (proposal.member() == self()) {
            shared.proposals().superseded(proposal.proposalId());
        } else {
            answer(proposal, -1);
        }
    }

    private void answer(Waiting proposal, long slot) {
        shared.outbox().send(proposal.member(), new Message.ForwardOutcome(ballot, proposal.proposalId(), slot));
    }

    private ReplicatedLog log() {
        return shared.log();
    }

    private int self() {
        return shared.members().self();
    }
}
