package io.omnisql.session.execution;

import io.omnisql.postgres.login.ReadLevel;
import io.omnisql.postgres.sql.Pin;
import io.omnisql.session.server.Server;
import java.time.Duration;

/** Receives the end of client requests, for metrics. Called on event loops, so implementations must only count. */
public interface RequestListener {

    /** How a write outside a block, or a COMMIT, ended. */
    enum WriteOutcome {
        DONE,
        /** PostgreSQL reported an error. */
        FAILED,
        /** The node refused it, or it was certainly rolled back. */
        NOT_DONE,
        UNKNOWN
    }

    /** Where a read is executed. */
    enum ReadPlace {
        HERE,
        LEADER,
        /** A member's standby, for a gateway. */
        STANDBY,
        REFUSED;

        static ReadPlace of(Server server) {
            return switch (server) {
                case Server.OfTerm primary -> primary.isHere() ? HERE : LEADER;
                case Server.OwnStandby _ -> HERE;
                case Server.MemberStandby _ -> STANDBY;
            };
        }
    }

    /** A write ended {@code taken} after its arrival. */
    default void writeEnded(WriteOutcome outcome, Duration taken) {}

    /** A client has got an error that ends its request or session. A client can raise any SQLSTATE. */
    default void failed(String sqlState) {}

    /** The node has tried to run a transaction block again whose primary was lost. */
    default void replayed(boolean hasContinued) {}

    /** A session has become pinned. It runs the result when that ends. */
    default Runnable pinned(Pin.Reason reason) {
        return () -> {};
    }

    /** A read was sent to its place, or refused, after it had waited for this time. */
    default void readRouted(ReadLevel level, ReadPlace place, Duration waited) {}

    /** A request was answered on the thin path. */
    default void passedThin() {}
}
