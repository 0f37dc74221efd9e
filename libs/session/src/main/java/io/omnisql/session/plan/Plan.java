package io.omnisql.session.plan;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Pin;
import org.jspecify.annotations.Nullable;

/** What happens with a request. Nothing corrects a plan: when more is known, the {@link Planner} makes a new one. */
public sealed interface Plan {
    /** The node answers with this error, as if PostgreSQL had found it. */
    record Refuse(SqlError error) implements Plan {}

    /**
     * A block at a standby needs the primary. It gets this error, and the session's later blocks begin there.
     *
     * @param pin set if the session must also stay there
     */
    record MoveBlocks(SqlError error, @Nullable Pin pin) implements Plan {}

    /** The server that the request needs is not available. The request waits for a change, at most for its timeout. */
    record Wait(ClientSettings settings) implements Plan {}

    /**
     * The request runs at this site.
     *
     * @param settings those of the session, and those that the request gives itself
     * @param guards what the leader must do for it; none at a standby
     */
    record Run(
            Site site,
            ClientSettings settings,
            Prerequisite prerequisite,
            Freshness freshness,
            Delivery delivery,
            Guards guards,
            Effects effects)
            implements Plan {
        /** Whether the node keeps the start of the answer back, because it may get the whole answer in another way. */
        public boolean holdsAnswer() {
            return delivery.isWatched() || (!effects.beginsInBlock() && (!effects.mayCommit() || site == Site.STANDBY));
        }

        /** Whether the journal of its block needs it. */
        public boolean isRecorded() {
            return site == Site.LEADER && effects.endsInBlock() && settings.replays();
        }

        /** Whether sending it is all, apart from the wait for {@link Freshness#OWN_NODE}: it needs no other step before or after. */
        public boolean isThin() {
            return (freshness == Freshness.ANY || freshness == Freshness.OWN_NODE)
                    && !guards.needsBarrier()
                    && (delivery == Delivery.WATCHED || !effects.mayCommit());
        }
    }

    /** What the node must have before it sends the request. Each step includes those before it. */
    enum Prerequisite {
        NOTHING,
        /** The primary's stored code, if that is known to have changed. */
        CURRENT_CODE,
        /** The view pg_omnisql.sessions, which the node creates on demand. */
        SESSIONS_VIEW
    }

    /** What must hold before the request runs. */
    enum Freshness {
        /** Nothing. */
        ANY,
        /** This node has applied the entries before {@code not_before}, so it knows a leader that has them. */
        NOT_BEFORE,
        /** This node's PostgreSQL satisfies the read level, and shows the session's own writes. */
        OWN_NODE,
        /** The leader has confirmed that it still leads, and shows all decided commits. */
        CONFIRMED_LEADER
    }

    /** How the node learns the outcome of a commit whose answer is lost. */
    enum Delivery {
        /** It cannot. It sends the request again only if that certainly had no effect. */
        PLAIN,
        /** A write within a block may log the id for a later {@link #WATCHED_COMMIT}, which costs less here. */
        MARKED,
        /** A write in autocommit mode logs an id and its result. */
        WATCHED,
        /** The COMMIT of a block logs an id. */
        WATCHED_COMMIT,
        /** The same for a block that may have notifications. */
        WATCHED_NOTIFYING_COMMIT,
        /** The write stores its result under the client's idempotency key. */
        KEYED;

        /** Whether the log shows the outcome. */
        public boolean isWatched() {
            return this == WATCHED || this == WATCHED_COMMIT || this == WATCHED_NOTIFYING_COMMIT;
        }

        /** Whether the node adds a write of its own to the request's transaction, whose commit then shows the leader to be current. */
        boolean addsWrite() {
            return this == WATCHED || this == KEYED;
        }
    }
}
