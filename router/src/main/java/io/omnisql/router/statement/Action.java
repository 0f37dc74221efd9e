package io.omnisql.router.statement;

/** How a router executes a statement. */
public enum Action {
    BEGIN,
    COMMIT,
    ROLLBACK,
    SAVEPOINT,
    RELEASE,
    ROLLBACK_TO,
    /** SET TRANSACTION. */
    TRANSACTION_MODE,
    /** It changes settings. The router's PostgreSQL keeps them. */
    SETTING,
    /** It needs no group. */
    LOCAL,
    /** SHOW of a setting that nodes know. */
    SHOW_IN_GROUP,
    PREPARE,
    DEALLOCATE,
    DISCARD,
    LISTEN,
    UNLISTEN,
    /** FETCH, MOVE or CLOSE. */
    CURSOR,
    /** A call of a procedure in the schema omnisql. */
    COMMAND,
    /** It changes the schema or the roles: in all groups, and in the history. */
    DEFINITION,
    /** It runs in all groups, in one transaction. */
    EVERYWHERE,
    /** It runs in one group after the other. */
    MAINTENANCE,
    UNSUPPORTED,
    /** It runs in one group if that has all its rows, and otherwise in the router's PostgreSQL. */
    DATA
}
