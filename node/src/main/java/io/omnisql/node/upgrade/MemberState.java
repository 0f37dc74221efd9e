package io.omnisql.node.upgrade;

import io.omnisql.node.cluster.membership.NodeIdentity;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one member in an attempt.
 *
 * @param former what this member ran before
 * @param index where the new log begins, once that is committed; otherwise the highest index that a log of this member has had
 * @param oldLog null before the member is sealed
 * @param hasSlots whether the new data have logical slots; false before the commit
 * @param problem why the attempt is given up, or this member votes for that
 */
record MemberState(
        Attempt attempt,
        Installation former,
        Stage stage,
        Vote vote,
        long index,
        @Nullable LogEnd oldLog,
        boolean hasSlots,
        @Nullable String problem) {
    /**
     * What a stopped member's log amounts to if all its entries get decided.
     *
     * @param lastRecord where its last WAL record begins
     * @param hasData whether the member's PostgreSQL could continue it; false from the moment when the partner gives its old data up
     */
    record LogEnd(long configurationId, int timeline, long lastRecord, boolean hasData) {}

    MemberState at(Stage next) {
        return new MemberState(attempt, former, next, vote, index, oldLog, hasSlots, problem);
    }

    MemberState voting(Vote next) {
        return new MemberState(attempt, former, stage, next, index, oldLog, hasSlots, problem);
    }

    MemberState because(@Nullable String cause) {
        return new MemberState(attempt, former, stage, vote, index, oldLog, hasSlots, cause);
    }

    MemberState withIndexAtLeast(long used) {
        return new MemberState(attempt, former, stage, vote, Math.max(index, used), oldLog, hasSlots, problem);
    }

    MemberState sealed(LogEnd end) {
        return new MemberState(attempt, former, Stage.SEALED, vote, index, end, hasSlots, problem);
    }

    MemberState withoutOldData() {
        LogEnd end = Objects.requireNonNull(oldLog);
        var bare = new LogEnd(end.configurationId, end.timeline, end.lastRecord, false);
        return new MemberState(attempt, former, stage, vote, index, bare, hasSlots, problem);
    }

    MemberState committed(long firstIndex, boolean withSlots) {
        return new MemberState(attempt, former, Stage.COMMITTED, vote, firstIndex, oldLog, withSlots, problem);
    }

    Installation installation() {
        return stage.hasReached(Stage.COMMITTED) ? attempt.target() : former;
    }

    /** Whether the members have changed in the new log. The old log does not know them, so there is no way back. */
    boolean hasNewMembers(NodeIdentity identity) {
        return stage.hasReached(Stage.STARTED)
                && identity.lastConfigurationId() > attempt.configuration().id();
    }

    /** The member whose data begin the new log; empty without such a log. */
    Optional<Long> firstLeader() {
        return Optional.of(attempt.source()).filter(_ -> stage.hasReached(Stage.STARTED));
    }

    /** The member to which this one should leave the primary now, because only that has the last writes or the logical slots. */
    Optional<Long> preferredLeader() {
        return Optional.of(attempt.source()).filter(_ -> stage == Stage.JOINED || (stage == Stage.STARTED && hasSlots));
    }

    /** Whether the components of the node may run. */
    boolean mayRun() {
        return stage == Stage.JOINED || stage.isFinal() || (stage.hasReached(Stage.STARTED) && vote != Vote.BACK);
    }
}
