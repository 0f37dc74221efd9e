package io.omnisql.node.apply;

import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.pgprotocol.BackendEncoder;
import io.omnisql.node.pgprotocol.BackendMessage;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.sql.ReplicatedCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Errors that the applier itself returns as a command's result. */
public final class Refusal {
    /** SQLSTATE of a cancelled command. */
    static final String CANCELLED = "57014";

    /** SQLSTATE of a transaction whose node did not run transactions any more at its position in the log. */
    static final String EPOCH_OVER = "40001";

    private Refusal() {}

    static List<StatementResult> expired(long windowSlots) {
        return error(
                "40003",
                "The command reached the log more than " + windowSlots
                        + " entries after it was first proposed: not executed now,"
                        + " whether an earlier attempt was executed is not known any more");
    }

    static List<StatementResult> resultNotKept() {
        return error(
                "54000",
                "The command was executed before, but its result was too large, or is too old, to be kept for a repetition");
    }

    /**
     * The coordinator plans and proposes the command again. A client gets this error only if DDL statements follow each other without end.
     */
    static StatementResult planOutdated() {
        return error(
                        ReplicatedCommand.PLAN_OUTDATED,
                        "the statement was not executed, because a DDL statement ran after it was planned")
                .getFirst();
    }

    /** Clients never get this error: the coordinator sends the statement to the node that runs transactions. */
    static StatementResult transactionsRun() {
        return error(ReplicatedCommand.TRANSACTIONS_RUN, "One node runs transactions at present: not executed")
                .getFirst();
    }

    /** For a transaction whose epoch has ended, and for an epoch change that came after another one. */
    static StatementResult epochOver() {
        return error(EPOCH_OVER, "Another node runs transactions now: not executed")
                .getFirst();
    }

    static StatementResult resultTooLarge() {
        return error("54000", "The result of a write is larger than the limit on results")
                .getFirst();
    }

    /**
     * All members voted to cancel the command.
     *
     * @param met the error at this node, or null
     */
    static StatementResult cancelled(@Nullable Failure met) {
        String why = met == null ? "" : "; PostgreSQL had said " + met.sqlState() + " " + met.shortText();
        return error(CANCELLED, "canceling statement by agreement of all members: it has no effect" + why)
                .getFirst();
    }

    static StatementResult noCopy() {
        return error("0A000", "COPY cannot be part of a replicated command").getFirst();
    }

    static StatementResult noSession(String user) {
        return error("28000", "Role \"" + user + "\" does not exist or may not log in")
                .getFirst();
    }

    /** The result of a command that failed with this error, in PostgreSQL's wire format. */
    public static List<StatementResult> error(String sqlState, String message) {
        byte[] wire = BackendEncoder.encode(new BackendMessage.ErrorResponse(ErrorFields.error(sqlState, message)));
        return List.of(new StatementResult(wire, sqlState));
    }
}
