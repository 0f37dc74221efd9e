package io.omnisql.omnipaxos;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's promise, accepted round and log, in memory. Memory is ahead of the disk: {@link #takeWrites} returns the
 * difference as one atomic batch, and {@link #persisted} records that a batch is durable.
 */
final class Acceptor {
    private final ReplicatedLog log;
    private final Durability durability;
    private ConfigurationState configurationState;
    private Ballot promise;
    private Ballot acceptedRound;
    private @Nullable ConfigurationState writtenConfigurationState;
    private Ballot writtenPromise;
    private Ballot writtenRound;
    private long writtenDecidedIndex;
    private long writtenCompactedIndex;
    private boolean decidedDue;

    Acceptor(ConfigurationState first, DurableState recovered) {
        Invariants.check(
                recovered.acceptedRound().compareTo(recovered.promise()) <= 0,
                "recovered accepted round %s above promise %s",
                recovered.acceptedRound(),
                recovered.promise());
        ConfigurationState before = recovered.configurationState();
        configurationState = before == null ? first : before;
        log = new ReplicatedLog(configuration().id(), recovered);
        durability = new Durability(log.acceptedIndex(), recovered.acceptedRound());
        promise = before == null ? Ballot.none(configuration().id()) : recovered.promise();
        acceptedRound = before == null ? promise : recovered.acceptedRound();
        Invariants.check(
                promise.configurationId() == configuration().id()
                        && acceptedRound.configurationId() == configuration().id(),
                "recovered promise %s and round %s in configuration %d",
                promise,
                acceptedRound,
                configuration().id());
        writtenConfigurationState = before;
        // The values on disk. On an empty disk these are ballots of the first configuration. A node that joins a later
        // configuration has other ballots, so they are written together with its configuration state.
        writtenPromise = recovered.promise();
        writtenRound = recovered.acceptedRound();
        writtenDecidedIndex = log.decidedIndex();
        writtenCompactedIndex = log.compactedIndex();
    }

    ReplicatedLog log() {
        return log;
    }

    ConfigurationState configurationState() {
        return configurationState;
    }

    Configuration configuration() {
        return configurationState.configuration();
    }

    Ballot promise() {
        return promise;
    }

    /**
     * The highest ballot that may have decided this node's entries of the given configuration, which is the current one or
     * an earlier one. {@link Ballot#unknown} if this node does not know it.
     */
    Ballot decidedUnder(long configurationId) {
        if (configurationId == configuration().id()) {
            return promise;
        }
        return configurationState.sealed().configurationId() == configurationId
                ? configurationState.sealed()
                : Ballot.unknown(configurationId);
    }

    /**
     * Enters the configuration that the decided stop sign at the end of the log names. This node has promised nothing in it
     * yet.
     */
    void enterNext(Configuration next) {
        enter(configurationState.next(next, log.acceptedIndex(), promise), Ballot.none(next.id()));
    }

    /**
     * Enters the configuration of an installed snapshot. Log entries beyond the snapshot belong to an earlier configuration
     * and were never decided, so they are removed.
     */
    void enterBySnapshot(SnapshotMark mark) {
        log.beginAt(mark.index());
        replaceFrom(mark.index(), List.of());
        Ballot none = Ballot.none(mark.configuration().id());
        enter(configurationState.next(mark.configuration(), mark.index(), none), mark.ballot());
    }

    private void enter(ConfigurationState next, Ballot promised) {
        Invariants.check(
                next.configuration().id() > configuration().id(),
                "configuration %d after %d",
                next.configuration().id(),
                configuration().id());
        configurationState = next;
        promise = promised;
        acceptedRound = Ballot.none(next.configuration().id());
        log.enter(next.configuration().id());
    }

    /** Raises the promise without joining a round, so that no ballot above the promise had a part in deciding this log. */
    void promiseAtLeast(Ballot ballot) {
        if (ballot.compareTo(promise) > 0) {
            promise(ballot);
        }
    }

    Ballot acceptedRound() {
        return acceptedRound;
    }

    /** Length of the decided log that the host can read from its disk. */
    long readableIndex() {
        return Math.min(log.decidedIndex(), durability.durableIndex());
    }

    /** Length of the log on disk if it was accepted in {@code round}, else 0. This node's own vote counts up to this index. */
    long durableIndexIn(Ballot round) {
        return durability.durableRound().equals(round) ? durability.durableIndex() : 0;
    }

    void promise(Ballot ballot) {
        Invariants.check(ballot.compareTo(promise) > 0, "promise %s after %s", ballot, promise);
        promise = ballot;
    }

    void append(Entry entry) {
        log.append(entry);
    }

    /** Makes the promised round the accepted round. The log does not change. */
    void enterRound() {
        Invariants.check(acceptedRound.compareTo(promise) <= 0, "accepted %s above %s", acceptedRound, promise);
        acceptedRound = promise;
    }

    /** Makes the log equal to the one that {@code sync} was built from. */
    void install(Message.LogSync sync) {
        // Entries that are decided here are equal in the leader's log, and they may no longer be in memory. Entries
        // that were accepted in this same round are equal too. Neither kind is written again.
        long equalIndex = acceptedRound.equals(promise) ? log.acceptedIndex() : log.decidedIndex();
        Invariants.check(
                sync.syncIndex() <= log.acceptedIndex() && sync.end() >= equalIndex,
                "sync from %d to %d on a log of %d entries, %d surely equal",
                sync.syncIndex(),
                sync.end(),
                log.acceptedIndex(),
                equalIndex);
        long from = Math.max(sync.syncIndex(), equalIndex);
        int known = (int) (from - sync.syncIndex());
        replaceFrom(from, sync.suffix().subList(known, sync.suffix().size()));
    }

    /**
     * Adds decided entries to this log. The accepted round does not change, even if the sender is in a higher round.
     *
     * <p>Why this is safe: let m be this node's accepted round, and let "the log of m" be the log of the leader of m. All
     * slots below {@code from} are decided here, and all {@code entries} are decided. So afterwards all slots below their
     * end are decided.
     *
     * <p>No conflict: nothing is removed, and only decided entries are added. Suppose that a later leader selects this log
     * as the best one of a prepare quorum, by (accepted round, length). Then nothing was chosen above m; otherwise a member
     * of that quorum would have a higher accepted round. So the added entries were chosen in m or below, and this log is
     * still a prefix of the log of m. It also holds everything that was chosen: the log of m contained from its start
     * everything that was chosen below m, and the part that was chosen in m is not longer than the best log.
     *
     * <p>Conflict at slot i: the decided entry differs from the entry here. So the entry here was not chosen in m or below,
     * and it never will be. Quorums accept prefixes, so nothing in the log of m from slot i on will ever be chosen, and the
     * removed tail is not needed. The decided entry was chosen above m, so every later prepare quorum has a member with a
     * higher accepted round. Therefore it does not matter that this log has become shorter. Two logs of the same round never
     * conflict; the code checks this.
     *
     * <p>Without a conflict, entries beyond the received range stay: they may be part of a quorum.
     *
     * @return whether the decided index rose; false if all entries were decided here already, or if they start after a gap
     */
    boolean installDecided(long from, List<Entry> entries, Ballot decidedUnder) {
        long decidedIndex = log.decidedIndex();
        long end = from + entries.size();
        if (from > decidedIndex || end <= decidedIndex) {
            return false;
        }
        long slot = decidedIndex;
        long common = Math.min(end, log.acceptedIndex());
        while (slot < common && log.entry(slot).equals(entries.get((int) (slot - from)))) {
            slot++;
        }
        if (slot < end) {
            Invariants.check(
                    slot == log.acceptedIndex() || acceptedRound.compareTo(decidedUnder) < 0,
                    "slot %d of round %s differs from what that round decided",
                    slot,
                    acceptedRound);
            replaceFrom(slot, entries.subList((int) (slot - from), entries.size()));
            recordStart(slot, end);
        }
        log.raiseDecided(end);
        return true;
    }

    /**
     * A node that joined the group does not know at which slot its configuration began. It learns the slot from the stop
     * sign.
     */
    private void recordStart(long from, long until) {
        for (long slot = from; configurationState.since() == ConfigurationState.UNKNOWN && slot < until; slot++) {
            boolean isItsStopSign = log.entry(slot) instanceof Entry.StopSign sign
                    && sign.next().id() == configuration().id();
            configurationState = isItsStopSign ? configurationState.knownSince(slot + 1) : configurationState;
        }
    }

    /**
     * The host installed a snapshot that covers more than is decided here. The accepted round and the entries beyond the
     * snapshot stay.
     *
     * <p>Why this is safe: the snapshot covers only decided entries, so the argument of {@link #installDecided} applies.
     * This node can no longer check whether they conflict with its former entries. It promises the ballot of the snapshot.
     * If there was a conflict, the remaining entries belong to a log that a higher round has replaced, and they have no
     * effect. If there was none, they may count for a quorum.
     */
    void installSnapshot(SnapshotMark mark) {
        log.beginAt(mark.index());
        if (mark.configuration().id() == configuration().id()) {
            promiseAtLeast(mark.ballot());
            configurationState = configurationState.knownSince(mark.index());
        }
    }

    /**
     * Requests that the next output writes the decided index. Without a request it is written together with the next other
     * write.
     */
    void writeDecidedIndex() {
        decidedDue = log.decidedIndex() > writtenDecidedIndex;
    }

    /** Whether there is something that must go to disk now. */
    boolean hasWrites() {
        return decidedDue
                || log.isChanged()
                || log.compactedIndex() > writtenCompactedIndex
                || !configurationState.equals(writtenConfigurationState)
                || !promise.equals(writtenPromise)
                || !acceptedRound.equals(writtenRound);
    }

    /** The batch that makes the disk equal to memory. */
    List<LogWrite> takeWrites() {
        List<LogWrite> writes = new ArrayList<>(4);
        if (!configurationState.equals(writtenConfigurationState)) {
            writes.add(new LogWrite.SetConfigurationState(configurationState));
        }
        if (!promise.equals(writtenPromise)) {
            writes.add(new LogWrite.SetPromise(promise));
        }
        if (!acceptedRound.equals(writtenRound)) {
            writes.add(new LogWrite.SetAcceptedRound(acceptedRound));
        }
        if (log.compactedIndex() > writtenCompactedIndex) {
            writes.add(new LogWrite.SetCompactedIndex(log.compactedIndex()));
        }
        if (log.isChanged()) {
            writes.add(log.takeChange());
        }
        if (log.decidedIndex() > writtenDecidedIndex) {
            writes.add(new LogWrite.SetDecidedIndex(log.decidedIndex()));
        }
        writtenConfigurationState = configurationState;
        writtenPromise = promise;
        writtenRound = acceptedRound;
        writtenDecidedIndex = log.decidedIndex();
        writtenCompactedIndex = log.compactedIndex();
        decidedDue = false;
        return writes;
    }

    /** The token of the batch that was just taken. */
    long nextToken() {
        return durability.nextBatch(log.acceptedIndex(), acceptedRound);
    }

    void persisted(long token) {
        durability.persisted(token);
    }

    private void replaceFrom(long from, List<Entry> entries) {
        if (from == log.acceptedIndex() && entries.isEmpty()) {
            return; // Nothing to write.
        }
        log.replaceFrom(from, entries);
        durability.cutAt(from);
    }
}
