package io.omnisql.session.execution;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.protocol.SqlState;
import io.omnisql.postgres.sql.Statement.Kind;
import io.omnisql.session.execution.RequestListener.ReadPlace;
import io.omnisql.session.execution.RequestListener.WriteOutcome;
import io.omnisql.session.plan.Effects;
import java.time.Duration;

/** Tells the {@link RequestListener} about one request, which has arrived at this {@link System#nanoTime}. */
record RequestReport(RequestListener listener, long arrivalNanos) {
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - arrivalNanos);
    }

    void routed(Effects effects, ClientSettings settings, ReadPlace place) {
        if (effects.has(Kind.READ) && !effects.mayCommit()) {
            listener.readRouted(settings.readLevel(), place, age());
        }
    }

    /** PostgreSQL has answered it. */
    void answered(Effects effects, boolean hasFailed) {
        ended(effects, hasFailed ? WriteOutcome.FAILED : WriteOutcome.DONE);
    }

    /** The node has answered it with this error. */
    void failed(Effects effects, SqlError error) {
        ended(
                effects,
                error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN)
                        ? WriteOutcome.UNKNOWN
                        : WriteOutcome.NOT_DONE);
    }

    private void ended(Effects effects, WriteOutcome outcome) {
        if (effects.mayCommit()) {
            listener.writeEnded(outcome, age());
        }
    }
}
