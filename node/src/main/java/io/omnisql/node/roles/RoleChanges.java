package io.omnisql.node.roles;

import io.omnisql.node.gateway.ClientFacts;
import io.omnisql.node.gateway.Gateway;
import io.omnisql.node.gateway.ReadGrant;
import io.omnisql.node.gateway.ReadLevel;
import io.omnisql.node.gateway.ReadRequest;
import io.omnisql.node.gateway.SqlError;
import io.omnisql.node.gateway.StatementResult;
import io.omnisql.node.gateway.WriteCommand;
import io.omnisql.node.gateway.WriteCommand.WriteStatement;
import io.omnisql.node.gateway.WriteOutcome;
import io.omnisql.node.membership.Reply;
import io.omnisql.node.membership.RoleRequest;
import io.omnisql.node.membership.SchemaRequest;
import io.omnisql.node.pgprotocol.BackendDecoder;
import io.omnisql.node.pgprotocol.BackendMessage;
import io.omnisql.node.pgprotocol.ErrorFields;
import io.omnisql.node.pgprotocol.FrameSplitter;
import io.omnisql.node.pgprotocol.Piece;
import io.omnisql.node.postgres.PostgresInstance;
import io.omnisql.node.sql.RequestId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;

/**
 * Gives database roles, and the schemas that they own, their wanted state. The statements go through the log like those of a client, with
 * the rights of the cluster's first role and never with those of a superuser. PostgreSQL therefore decides what can be changed.
 *
 * @param firstRole name of the cluster's first role, without quotes
 */
public record RoleChanges(Gateway gateway, PostgresInstance postgres, String firstRole) {
    private static final Logger LOG = Logger.getLogger(RoleChanges.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Time after the deadline in which the gateway reports the outcome. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** SQLSTATE classes of errors that may not occur again: conflicts, lack of resources, a stop, and failures of the system. */
    private static final List<String> PASSING = List.of("40", "53", "57", "58", "XX");

    private static final String UNAVAILABLE = "no_majority";

    /** Compares the wanted state with this node's database, and returns the statements that are missing. */
    @FunctionalInterface
    private interface Comparison {
        List<String> statements() throws IOException;
    }

    /**
     * Creates, changes or drops the role if its state differs. All statements for a role are one atomic write.
     *
     * @throws IOException if this node's PostgreSQL or the cluster does not answer in time
     */
    public Reply apply(RoleRequest wanted) throws IOException, InterruptedException {
        return apply(
                "role",
                wanted.name(),
                () -> RoleStatements.of(wanted, StoredRole.read(postgres, wanted.name(), firstRole)));
    }

    /**
     * Creates the schema, changes its owner or drops it if its state differs. A schema that contains objects is not dropped.
     *
     * @throws IOException if this node's PostgreSQL or the cluster does not answer in time
     */
    public Reply apply(SchemaRequest wanted, String database) throws IOException, InterruptedException {
        return apply("schema", wanted.name(), () -> SchemaStatements.of(wanted, postgres, database, firstRole));
    }

    private Reply apply(String kind, String name, Comparison comparison) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        // This node may not have applied the last change yet.
        var current = new ReadRequest(ReadLevel.LINEARIZABLE, 0, Duration.ZERO, deadline, true);
        if (within(gateway.awaitRead(current)) instanceof ReadGrant.Refused(SqlError error)) {
            return Reply.unavailable(UNAVAILABLE, error.message());
        }
        List<String> statements = comparison.statements();
        if (statements.isEmpty()) {
            return changed(false);
        }
        if (StoredRole.read(postgres, firstRole, firstRole).isEmpty()) {
            return Reply.unavailable("not_initialized", "the first role of the cluster does not exist yet");
        }

        return switch (within(gateway.write(command(statements, deadline)))) {
            case WriteOutcome.Applied applied ->
                reply(kind, name, applied.result().results());
            case WriteOutcome.NotDone(SqlError error) -> Reply.unavailable(UNAVAILABLE, error.message());
            case WriteOutcome.Unknown(SqlError error) -> Reply.unavailable(UNAVAILABLE, error.message());
        };
    }

    private WriteCommand command(List<String> statements, long deadline) {
        UUID session = UUID.randomUUID();
        return new WriteCommand(
                new ClientFacts(firstRole, firstRole, new TreeMap<>()),
                new RequestId(session.getMostSignificantBits(), session.getLeastSignificantBits(), 1),
                null,
                statements.stream()
                        .map(sql -> new WriteStatement(sql, List.of(), List.of()))
                        .toList(),
                deadline);
    }

    private static Reply reply(String kind, String name, List<StatementResult> results) {
        if (!results.isEmpty() && results.getLast().isError()) {
            return refused(kind, error(results.getLast()));
        }
        LOG.infof("Database object changed: %s=%s", kind, name);
        return changed(true);
    }

    private static Reply changed(boolean changed) {
        return new Reply.Done(Map.of("changed", changed));
    }

    private static Reply refused(String kind, ErrorFields error) {
        String detail = error.detail();
        String message = detail == null ? error.message() : error.message() + ": " + detail;
        return PASSING.stream().anyMatch(error.sqlState()::startsWith)
                ? Reply.unavailable("failed", message)
                : Reply.conflict(kind + "_refused", message, null);
    }

    private static ErrorFields error(StatementResult failed) {
        var splitter = FrameSplitter.ofBackend(Math.max(1, failed.wire().length));
        splitter.push(failed.wire());
        for (Piece piece = splitter.next(); piece != null; piece = splitter.next()) {
            if (piece instanceof Piece.Frame frame
                    && BackendDecoder.UTF_8.decode(frame.type(), frame.body())
                            instanceof BackendMessage.ErrorResponse(ErrorFields fields)) {
                return fields;
            }
        }
        return ErrorFields.error(String.valueOf(failed.sqlState()), "PostgreSQL returned no reason");
    }

    private static <T> T within(CompletionStage<T> stage) throws IOException, InterruptedException {
        try {
            return stage.toCompletableFuture().get(TIMEOUT.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the cluster did not answer in time", e);
        }
    }
}
