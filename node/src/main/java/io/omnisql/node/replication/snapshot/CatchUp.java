package io.omnisql.node.replication.snapshot;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides which entries the receiver of a snapshot asks the members to keep. A backup ends with the WAL that was written while it copied
 * the tables, and the log continues after that WAL. So the members must keep what they get while it is sent and installed, until this
 * node has caught up. A snapshot that ends within one round needs no hold. Thread-safe.
 */
final class CatchUp {
    /** The pause between two calls of {@link #next}. */
    static final Duration ROUND = Duration.ofSeconds(1);

    /** A node whose log stands still for so many rounds after its snapshot releases the entries. */
    static final int IDLE_ROUNDS_MAX = 600;

    private State state = new Idle();
    private boolean isHeld;
    private long goal;

    private sealed interface State {}

    private record Idle() implements State {}

    /** The index at which the log will continue is unknown yet. */
    private record FetchingWal() implements State {}

    private record Following(long index, int idleRounds) implements State {}

    /** The snapshot's tables are here, and its WAL follows. */
    synchronized void walBegins() {
        state = new FetchingWal();
    }

    /** The snapshot is complete, and covers this many entries. */
    synchronized void fetched(long index) {
        state = isHeld ? new Following(index, 0) : new Idle();
    }

    /** The snapshot was given up. */
    synchronized void failed() {
        state = new Idle();
    }

    /** A member has answered that it knows this many decided entries. */
    synchronized void answered(long decidedIndex) {
        goal = Math.max(goal, decidedIndex);
    }

    /** The index to send in this round: {@link LogHolds#NONE} once at the end, and nothing afterwards. */
    synchronized OptionalLong next(long ownDecidedIndex) {
        if (state instanceof Following(long index, int idleRounds)) {
            boolean hasEnded = ownDecidedIndex >= goal || idleRounds == IDLE_ROUNDS_MAX;
            state = hasEnded
                    ? new Idle()
                    : new Following(Math.max(index, ownDecidedIndex), ownDecidedIndex > index ? 0 : idleRounds + 1);
        }
        boolean wasHeld = isHeld;
        isHeld = !(state instanceof Idle);
        return switch (state) {
            case Idle() -> wasHeld ? OptionalLong.of(LogHolds.NONE) : OptionalLong.empty();
            case FetchingWal() -> OptionalLong.of(0);
            case Following following -> OptionalLong.of(following.index);
        };
    }
}
