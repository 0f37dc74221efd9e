package io.omnisql.node.apply;

import io.omnisql.node.apply.ApplierSessions.ApplierSession;
import io.omnisql.node.pgclient.PostgresSession;
import io.omnisql.node.replay.ChangeReplayer;
import io.omnisql.node.replay.ChangeReplayer.DecidedChanges;
import io.omnisql.node.replay.DivergenceException;
import io.omnisql.node.sql.Literals;
import io.omnisql.node.transaction.TransactionEntry.Prepare;
import io.omnisql.node.transaction.TransactionEntry.Transaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Applies the changes of transactions that ran on another node. Row changes use a session of a role without rights of its own, which can
 * only call the node's functions. DDL statements need a session of the client's role. Used by the applier's thread only.
 */
final class ReplaySessions {
    /** Created by ledger.sql. It has no password, so no client can log in as it. */
    static final String ROLE = "omnisql_replay";

    /** A client's code may have changed the encoding during the previous COMMIT. */
    private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE; RESET client_encoding";

    private final ApplierSessions sessions;
    private final AppliedLedger ledger;
    private final Activity activity;
    private final Map<PostgresSession, ChangeReplayer> replayers = new WeakHashMap<>();

    /** @param activity records which session executes, so that local sessions which block it are cancelled */
    ReplaySessions(ApplierSessions sessions, AppliedLedger ledger, Activity activity) {
        this.sessions = sessions;
        this.ledger = ledger;
        this.activity = activity;
    }

    /**
     * Applies consecutive transactions and records them, in one transaction of PostgreSQL. One with DDL statements or with parts must be
     * alone.
     */
    void apply(List<Transaction> transactions, LedgerRecord record) throws IOException, LocalFailureException {
        inTransaction(transactions.getFirst(), record.from(), (session, replayer) -> {
            replay(transactions, record.from(), replayer);
            record(session, record);
        });
    }

    /** Applies a prepared transaction, deletes its entry and records that, in one transaction of PostgreSQL. */
    void commit(Prepare entry, LedgerRecord record) throws IOException, LocalFailureException {
        inTransaction(entry.transaction(), record.from(), (session, replayer) -> {
            replay(List.of(entry.transaction()), record.from(), replayer);
            replayer.call("forget_prepared", List.of(List.of(entry.state().name())));
            record(session, record);
        });
    }

    /** Takes the locks of a prepared transaction, applies its changes, and prepares it in this node's PostgreSQL. */
    void prepare(Prepare entry, long slot) throws IOException, LocalFailureException {
        inTransaction(entry.transaction(), slot, (session, replayer) -> {
            replayer.call(
                    "restore_lock",
                    entry.state().locks().stream()
                            .map(lock -> List.of(lock.schema(), lock.name(), lock.mode()))
                            .toList());
            replay(List.of(entry.transaction()), slot, replayer);
            session.session()
                    .execute("PREPARE TRANSACTION "
                            + Literals.quote(entry.state().name()));
        });
    }

    /** Statements that end the transaction in which they run. */
    private interface Work {
        void run(ApplierSession session, ChangeReplayer replayer)
                throws IOException, DivergenceException, LocalFailureException;
    }

    private void inTransaction(Transaction first, long slot, Work work) throws IOException, LocalFailureException {
        boolean hasDdl = first.hasDdl();
        String role = hasDdl ? first.sessionUser() : ROLE;
        if (hasDdl && !sessions.has(role) && !ledger.admits(role)) {
            // The client's session is older than the change of its role. Only a snapshot gets this node past the entry.
            throw new LocalFailureException(
                    "The DDL statements at slot " + slot + " cannot be applied: role " + role + " may not log in",
                    true);
        }
        ApplierSession session = sessions.of(role, ledger);
        ChangeReplayer replayer =
                replayers.computeIfAbsent(session.session(), opened -> new ChangeReplayer(opened, ledger.token()));
        boolean isReusable = false;
        activity.started(session.session());
        try {
            session.session().execute(BEGIN);
            work.run(session, replayer);
            if (hasDdl) {
                // The role's simple writes use this session too, and its functions may have replaced their statements.
                session.transaction().forgetStatements();
            }
            isReusable = !replayer.hasCustomSettings();
        } catch (DivergenceException e) {
            throw new LocalFailureException("The changes of another node cannot be applied. " + e.getMessage(), true);
        } finally {
            activity.ended();
            if (!isReusable) {
                sessions.drop(role);
            }
        }
        if (hasDdl) {
            forgetTables();
        }
    }

    private void replay(List<Transaction> transactions, long slot, ChangeReplayer replayer)
            throws IOException, DivergenceException {
        Transaction first = transactions.getFirst();
        if (first.parts().count() == 0) {
            replayer.apply(decided(transactions, slot));
        } else {
            replayer.apply(slot, ledger.parts().changes(first)::next);
        }
    }

    private static void record(ApplierSession session, LedgerRecord record) throws IOException, LocalFailureException {
        Failure failure = session.transaction().commit(record.withoutSequences());
        if (failure != null) {
            throw new LocalFailureException("The changes from slot " + record.from() + " on could not be recorded: "
                    + failure.sqlState() + " " + failure.message());
        }
    }

    private static List<DecidedChanges> decided(List<Transaction> transactions, long from) {
        List<DecidedChanges> decided = new ArrayList<>();
        for (Transaction transaction : transactions) {
            decided.add(new DecidedChanges(from + decided.size(), transaction.changes()));
        }
        return decided;
    }

    /** Clears the cached table descriptions: a DDL statement may have changed the tables. */
    void forgetTables() {
        replayers.values().forEach(ChangeReplayer::forgetTables);
    }
}
