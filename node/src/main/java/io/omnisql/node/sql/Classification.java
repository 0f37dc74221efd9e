package io.omnisql.node.sql;

import org.jspecify.annotations.Nullable;

/** How a statement must be executed, judged by its text. */
public sealed interface Classification {

    /** Nothing but white space and comments. */
    record Empty() implements Classification {}

    /**
     * Probably a read. It runs in a READ ONLY transaction of the client's own session. If it writes, PostgreSQL returns SQLSTATE 25006.
     *
     * @param mayBeLogged whether a statement that writes is then executed like a {@link Write}; if not (EXPLAIN ANALYZE, EXECUTE), it needs
     *     the client's session at the leader
     * @param changesSettings whether it may change the session's settings (set_config)
     */
    record Read(boolean mayBeLogged, boolean changesSettings) implements Classification {}

    /** INSERT, UPDATE, DELETE, MERGE, a query that contains one, or NOTIFY. */
    record Write() implements Classification {}

    /** DDL, TRUNCATE, LOCK, DO, CALL and the like. Only a transaction at the leader can execute it. */
    record Transactional() implements Classification {}

    /**
     * Begins, ends or describes a transaction of the client's own session.
     *
     * @param localSql the text for that session; always READ ONLY, even if the client requested READ WRITE
     */
    record TransactionControl(Act act, Access access, String localSql) implements Classification {
        /** The kind of statement. */
        public enum Act {
            BEGIN,
            COMMIT,
            ROLLBACK,
            SAVEPOINT,
            ROLLBACK_TO,
            RELEASE,
            SET_TRANSACTION,
            SET_CHARACTERISTICS
        }

        /** The access mode that the client requested. */
        public enum Access {
            UNSPECIFIED,
            READ_ONLY,
            READ_WRITE
        }
    }

    /**
     * Affects only the client's own session.
     *
     * @param changesSettings whether it may change settings or the role, so that the values for the envelope must be read again
     */
    record Session(boolean changesSettings) implements Classification {}

    /**
     * Reads or changes one of the node's own settings, {@code omnisql.*}.
     *
     * @param name lower case, without the prefix; {@code *} for SHOW omnisql.*
     * @param value the new value for SET; null for SHOW, RESET and SET ... TO DEFAULT
     */
    record OmnisqlSetting(Verb verb, String name, @Nullable String value) implements Classification {
        /** The operation on the setting. */
        public enum Verb {
            SHOW,
            SET,
            SET_LOCAL,
            RESET
        }
    }

    /** VACUUM, ANALYZE and similar statements. They affect only this node's files, run outside a transaction and never enter the log. */
    record Maintenance() implements Classification {}

    /** COPY ... TO STDOUT: a read that returns its result through the copy protocol. */
    record CopyOut() implements Classification {}

    /** This node's own PostgreSQL must not execute the statement, for this reason. Perhaps the leader may: see {@link EffectClassifier}. */
    record Refused(String sqlState, String reason, String hint) implements Classification {
        /** A refusal with SQLSTATE 0A000, "feature not supported". */
        static Refused unsupported(String reason, String hint) {
            return new Refused("0A000", reason, hint);
        }

        static Refused needsLeader(String what) {
            return unsupported(
                    what + " needs a transaction on the leader",
                    "Use a transaction that is not READ ONLY, on a node that is not a read replica.");
        }
    }
}
