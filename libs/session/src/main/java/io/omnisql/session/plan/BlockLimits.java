package io.omnisql.session.plan;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.session.request.Errors;
import java.time.Duration;

/** The time limits of a transaction block; zero stands for none. They count from its first run, although PostgreSQL's timers end with their backend. */
public record BlockLimits(Duration idle, Duration transaction) {
    /**
     * The time that a replayed block with these limits has left; zero for no limit. Throws {@link Expired} if PostgreSQL would have ended it.
     *
     * @param atBegin those of the session before the block. PostgreSQL does not restart a running timer for another value
     * @param pause the time between the last answer and the client's next request
     * @param age the time since the first run began
     */
    public Duration left(BlockLimits atBegin, Duration pause, Duration age) {
        if (idle.isPositive() && pause.compareTo(idle) >= 0) {
            throw new Expired(Errors.IDLE_IN_BLOCK_TIMEOUT);
        }
        if (transaction.isZero()) {
            return Duration.ZERO;
        }
        Duration left = (atBegin.transaction.isPositive() ? atBegin.transaction : transaction).minus(age);
        if (left.toMillis() <= 0) {
            throw new Expired(Errors.TRANSACTION_TIMEOUT);
        }
        return left;
    }

    /** How long a block that {@link #left} has admitted may stay idle; zero for no limit. */
    public Duration idleLeft(Duration pause) {
        return idle.isZero() ? idle : idle.minus(pause);
    }

    /** A limit has passed, so the session ends. */
    public static final class Expired extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final transient SqlError error;

        private Expired(SqlError error) {
            super(error.message(), null, false, false);
            this.error = error;
        }

        /** The one that PostgreSQL would have sent. */
        public SqlError error() {
            return error;
        }
    }
}
