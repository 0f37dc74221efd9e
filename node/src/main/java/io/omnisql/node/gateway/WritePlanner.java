package io.omnisql.node.gateway;

import io.omnisql.node.sql.ReplicatedStatement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides how a client's statements are replicated. */
public interface WritePlanner {

    /** Plans a command. Fails only when PostgreSQL fails. */
    CompletionStage<Planned> plan(WriteCommand command);

    /** The functions and tables for which a query needs the leader. */
    default CompletionStage<LeaderObjects> leaderObjects() {
        return CompletableFuture.completedFuture(LeaderObjects.UNKNOWN);
    }

    /** The result of planning. */
    sealed interface Planned {
        /** Every node executes these statements by itself, with the same result. */
        record Ready(List<ReplicatedStatement> statements) implements Planned {
            public Ready {
                statements = List.copyOf(statements);
            }
        }

        /** The leader executes the client's statements as a transaction, and the other nodes apply its changes. */
        record Transaction() implements Planned {}

        /** The statements cannot be planned now. */
        record Refused(SqlError error) implements Planned {}
    }
}
