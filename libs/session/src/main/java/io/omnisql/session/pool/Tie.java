package io.omnisql.session.pool;

/** What a session loses with an idle backend. */
public enum Tie {
    /** Nothing, because the client has left. */
    ABANDONED,
    /** Nothing. The backend has a reserved place for one urgent request, and must free it. */
    LENT,
    /** Nothing. The session has moved before, so the client does not know the backend's process id. */
    NONE,
    /** The process id that the client has got at its login. */
    ANNOUNCED,
    /** A process id that the client has asked for, or a value of {@code currval} that it may be about to read. */
    ATTACHED,
    /** The node must first look up what the session's last statements have done. */
    UNKNOWN,
    /** State that the node cannot copy, so the session keeps the backend. */
    PINNED
}
