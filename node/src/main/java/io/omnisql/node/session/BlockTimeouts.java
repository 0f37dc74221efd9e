package io.omnisql.node.session;

import io.omnisql.node.session.backend.Answer;
import io.omnisql.node.session.backend.Script;
import io.omnisql.node.session.backend.Target;
import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The time limits of a transaction block; zero stands for none. PostgreSQL's timers end with their backend, so a replay carries them
 * over. None of these statements takes a snapshot.
 */
record BlockTimeouts(Duration idle, Duration transaction) {
    private static final SqlError IDLE_TOO_LONG = SqlError.of(
            SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT, "terminating connection due to idle-in-transaction timeout");
    private static final SqlError TOO_OLD =
            SqlError.of(SqlState.TRANSACTION_TIMEOUT, "terminating connection due to transaction timeout");

    /** Those that the target has now, also by SET LOCAL. */
    static Future<BlockTimeouts> at(Target target, Duration limit) {
        Script show =
                new Script().add("SHOW idle_in_transaction_session_timeout").add("SHOW transaction_timeout");
        return target.call(show.closePortal().end(), 1, limit).map(BlockTimeouts::of);
    }

    private static BlockTimeouts of(Answer shown) {
        List<Duration> values = shown.rows().stream()
                .map(row -> new String(Objects.requireNonNull(row.getFirst()), StandardCharsets.US_ASCII))
                .map(text -> Objects.requireNonNull(ClientSettings.duration(text)))
                .toList();
        return new BlockTimeouts(values.get(0), values.get(1));
    }

    /**
     * Gives the replayed block at this target the time that it has left. Fails with an {@link Expired} if PostgreSQL would have ended it.
     *
     * @param atBegin those of the session before the block. PostgreSQL does not restart a running timer for another value
     * @param pause the time between the last answer and the client's next request
     * @param age the time since the first run began
     */
    Future<?> resume(Target target, BlockTimeouts atBegin, Duration pause, Duration age, Duration limit) {
        if (idle.isPositive() && pause.compareTo(idle) >= 0) {
            return Future.failedFuture(new Expired(IDLE_TOO_LONG));
        }
        if (transaction.isZero()) {
            return Future.succeededFuture();
        }
        long leftMillis = (atBegin.transaction.isPositive() ? atBegin.transaction : transaction)
                .minus(age)
                .toMillis();
        if (leftMillis <= 0) {
            return Future.failedFuture(new Expired(TOO_OLD));
        }
        // Zero stops the timer, the next value starts it, and the last is only for the client to see.
        var restart = new Script();
        for (long millis : new long[] {0, leftMillis, transaction.toMillis()}) {
            restart.add("SET LOCAL transaction_timeout = " + millis);
        }
        return target.call(restart.closePortal().end(), 1, limit).map(Answer::rows);
    }

    /** A limit has passed, so the session ends with this error. */
    static final class Expired extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient SqlError error;

        Expired(SqlError error) {
            super(error.message(), null, false, false);
            this.error = error;
        }

        SqlError error() {
            return error;
        }
    }
}
