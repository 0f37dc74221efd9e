package io.omnisql.node.session;

import io.omnisql.node.postgres.protocol.SqlError;
import io.omnisql.node.session.backend.Target.Loss;
import io.omnisql.node.session.routing.Effects;
import io.omnisql.node.session.routing.Site;

/** What happens with a request whose target was lost before the end of its answer. */
sealed interface Recovery {
    /**
     * The request runs again.
     *
     * @param mayHaveWritten whether it is a query whose functions may have committed a write
     */
    record Repeat(boolean mayHaveWritten) implements Recovery {}

    /** The log tells the outcome. */
    record AskLog() implements Recovery {}

    /** The client gets this error. */
    record Fail(SqlError error) implements Recovery {}

    /**
     * A pure function.
     *
     * @param canBeRepeated whether the node still has the whole request, and the client has seen no answer
     */
    static Recovery of(Site site, Loss loss, Effects effects, boolean isWatched, boolean canBeRepeated) {
        boolean isInDoubt = site == Site.LEADER && !loss.hadNoEffect();
        boolean mayHaveWritten = isInDoubt && effects.readsOutsideBlock();
        if (isInDoubt && effects.mayCommit()) {
            return isWatched && !loss.isStalled() ? new AskLog() : new Fail(Errors.UNKNOWN_OUTCOME);
        }
        if (canBeRepeated && !loss.isStalled()) {
            return new Repeat(mayHaveWritten);
        }
        if (mayHaveWritten && effects.callsRoutines()) {
            return new Fail(Errors.UNKNOWN_OUTCOME);
        }
        return new Fail(loss.isStalled() && !effects.endsInBlock() ? Errors.NO_LEADER : Errors.ROLLED_BACK);
    }
}
