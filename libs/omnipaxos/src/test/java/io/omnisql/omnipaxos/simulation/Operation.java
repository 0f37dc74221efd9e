package io.omnisql.omnipaxos.simulation;

import org.jspecify.annotations.Nullable;

/**
 * One operation of a client on one key. Leave out operations without an effect (refused, rolled back), and use {@link
 * #unknown} if the effect is not known.
 *
 * <p>An operation precedes another if it completed strictly before the other was invoked. Otherwise they are
 * concurrent. Times may have any unit, because only their order matters.
 *
 * @param process the client process, only for explanations
 * @param key the register; registers are independent of each other
 * @param completedAt time of the answer, or {@link #UNKNOWN}
 */
public record Operation(long process, String key, Action action, long invokedAt, long completedAt) {
    /** Completion time of an operation that may take effect at any later time, or never. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public Operation {
        if (completedAt < invokedAt) {
            throw new IllegalArgumentException("Completed at " + completedAt + ", before it was invoked: " + invokedAt);
        }
    }

    /** An operation whose answer never came. */
    public static Operation unknown(long process, String key, Action action, long invokedAt) {
        return new Operation(process, key, action, invokedAt, UNKNOWN);
    }

    /** Whether the client knows that it took effect. */
    public boolean isCompleted() {
        return completedAt != UNKNOWN;
    }

    /** Returns the operation without its answer. */
    Operation forgotten() {
        return unknown(process, key, action, invokedAt);
    }

    /** The call and its result. A null value means an absent key, which is the initial state of every register. */
    public sealed interface Action {}

    /** Returned {@code value}. */
    public record Read(@Nullable String value) implements Action {}

    /** Sets the value. */
    public record Write(@Nullable String value) implements Action {}

    /** Sets {@code update} if the value is {@code expected}, and returned {@code succeeded}. */
    public record CompareAndSet(
            @Nullable String expected, @Nullable String update, boolean succeeded) implements Action {}
}
