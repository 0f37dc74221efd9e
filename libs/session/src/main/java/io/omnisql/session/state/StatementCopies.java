package io.omnisql.session.state;

import io.omnisql.postgres.protocol.SqlError;
import io.omnisql.postgres.sql.Statement;
import io.omnisql.session.replay.BlockJournal;
import io.omnisql.session.request.Message;
import io.omnisql.session.request.Prepared;
import io.omnisql.session.request.PreparedStatements;
import io.omnisql.session.request.Request;
import io.omnisql.session.server.Target;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the prepared statements of a session's targets equal to those that its client knows. Event loop only. */
public final class StatementCopies {
    private final PreparedStatements statements;
    private final ParseSettings parseSettings;

    /** Whether the last target has been offered all statements. */
    private boolean isComplete = true;

    /** Whether the last target has refused one. */
    private boolean hasRefused;

    StatementCopies(PreparedStatements statements, ParseSettings parseSettings) {
        this.statements = statements;
        this.parseSettings = parseSettings;
    }

    boolean isComplete() {
        return isComplete;
    }

    /** Offers all statements to a target. One that it refuses stays undefined there. */
    Future<Void> copyTo(Target target, Duration limit) {
        return StateCopy.statements(target, statements.all(), limit).onSuccess(_ -> {
            isComplete = true;
            hasRefused = !target.statements().equals(statements.all());
        });
    }

    /** PostgreSQL has defined a statement at this target, or has dropped it if the definition is null. */
    public void prepared(Target target, String name, @Nullable Prepared definition) {
        statements.set(name, definition);
        if (definition != null) {
            parseSettings.prepared(name, definition);
        }
        Prepared _ = definition == null
                ? target.statements().remove(name)
                : target.statements().put(name, definition);
        recountRefused(target);
    }

    /** Whether a target that has got the session's state may lack a prepared statement. */
    public boolean hasRefused() {
        return hasRefused;
    }

    /** Whether the session has a prepared statement of this name that the target lacks. */
    public boolean isRefusedAt(Target target, String name) {
        Prepared definition = statements.all().get(name);
        return definition != null && !definition.equals(target.statements().get(name));
    }

    /**
     * Gives the target a statement that it {@link #isRefusedAt has refused}. The result is the error if it refuses again. Without an
     * error the target lacks the statement only if its result types have changed.
     *
     * @param start what precedes a request at this target
     */
    public Future<Optional<SqlError>> prepareAgain(
            Target target, String name, Buffer start, boolean isInBlock, Duration limit) {
        Prepared definition = Objects.requireNonNull(statements.all().get(name));
        return StateCopy.statement(target, Map.entry(name, definition), start, isInBlock, limit)
                .andThen(_ -> recountRefused(target));
    }

    /** Lets a DEALLOCATE succeed for a statement that the target {@link #isRefusedAt has refused}. */
    public Future<?> prepareDeallocation(Target target, String name, Duration limit) {
        isComplete = false;
        return StateCopy.placeholder(target, name, limit);
    }

    private void recountRefused(Target target) {
        hasRefused = hasRefused && !target.statements().equals(statements.all());
    }

    /** The node has answered this request itself. The next target gets the statements that it has defined or dropped. */
    public void answeredWithoutTarget(Request request) {
        for (Message message : request.messages()) {
            String changedName = message.changedStatement();
            if (changedName != null) {
                statements.set(changedName, message.prepared());
            }
            if (message.executes()) {
                message.statements().stream().filter(Statement::isDeallocation).forEach(this::deallocate);
            }
        }
        isComplete = false;
    }

    private void deallocate(Statement deallocation) {
        if (deallocation.name().equals("all")) {
            statements.removeNamed();
        } else {
            statements.set(deallocation.name(), null);
        }
    }

    /** The node has failed this request itself. It still drops the statements that it closes, and the unnamed one that it was to replace. */
    public void closedWithoutTarget(Request request) {
        for (Message message : request.messages()) {
            String name = message.name();
            if (name != null && (message.type() == 'C' || (message.type() == 'P' && name.isEmpty()))) {
                statements.set(name, null);
                isComplete = false;
            }
        }
    }

    /** PostgreSQL has dropped all named statements at this target. */
    public void deallocatedAll(Target target) {
        statements.removeNamed();
        target.statements().keySet().removeIf(name -> !name.isEmpty());
        recountRefused(target);
    }

    /** Gives a target that has the session's state the prepared statements with which the recorded block has begun. */
    public Future<Void> prepareReplay(Target target, BlockJournal journal, Duration limit) {
        Map<String, Prepared> before = new HashMap<>(statements.all());
        journal.statementsBefore().forEach((name, definition) -> before.compute(name, (_, _) -> definition));
        return StateCopy.statements(target, before, limit);
    }

    /** The recorded block has run again at this target. */
    void replayed(Target target, BlockJournal journal) {
        for (String name : journal.statementsBefore().keySet()) {
            Prepared _ =
                    target.statements().compute(name, (_, _) -> statements.all().get(name));
        }
    }

    /** An unknown part of it has run there, and no rollback drops a prepared statement. The next request prepares them again. */
    public void replayFailed(Target target, BlockJournal journal) {
        journal.statementsBefore().keySet().forEach(name -> target.statements().put(name, Prepared.OBSOLETE));
        isComplete = false;
    }

    /** The client has got all answers so far. An unused target would keep definitions in memory that no longer count. */
    void confirm(@Nullable Target unused) {
        if (unused != null) {
            for (String name : statements.unconfirmed()) {
                Prepared current = statements.all().get(name);
                Prepared _ = unused.statements()
                        .computeIfPresent(name, (_, known) -> known.equals(current) ? known : Prepared.OBSOLETE);
            }
        }
        statements.confirm();
    }

    /** The client will not get the answers since the last {@link #confirm}. */
    void rollBack() {
        statements.rollBack();
        isComplete = false;
    }
}
