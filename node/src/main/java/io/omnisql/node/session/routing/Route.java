package io.omnisql.node.session.routing;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.SqlError;

/** What happens with a request. */
public sealed interface Route {
    /** The node answers with this error. */
    record Refuse(SqlError error) implements Route {}

    /** The server that the request needs is not available. The request waits for a change, at most for its timeout. */
    record Wait(ClientSettings settings) implements Route {}

    /** The request runs at this site, with the session's settings and those that it gives itself. */
    record Run(Site site, ClientSettings settings, Freshness freshness, Delivery delivery) implements Route {}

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

    /** How the node keeps a write from happening twice. */
    enum Delivery {
        /** It sends the request again only if it certainly had no effect. */
        PLAIN,
        /** The write logs its result, so the log tells its outcome after a failover. */
        WATCHED,
        /** The write stores its result under the client's idempotency key. */
        KEYED
    }
}
