package io.omnisql.session.request;

import io.omnisql.postgres.login.ClientSettings;
import io.omnisql.postgres.protocol.FrontendMessage;
import io.omnisql.postgres.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A client's messages up to Sync, Query or FunctionCall. If the client waits for answers earlier, or sends more than the node keeps in
 * memory, the request comes in several parts, and this is one of them.
 *
 * @param messages at least one
 * @param isComplete whether this part ends the request, and its last message has arrived completely
 * @param executed the statements that it runs, in order
 * @param mentioned the same, and those that it only prepares, binds or describes
 */
public record Request(List<Message> messages, boolean isComplete, List<Statement> executed, List<Statement> mentioned) {

    /** Collects the statements of the messages. */
    public static Request of(List<Message> messages, boolean isComplete) {
        List<Statement> executed = new ArrayList<>(2);
        List<Statement> mentioned = new ArrayList<>(4);
        for (Message message : messages) {
            for (Statement statement : message.statements()) {
                mentioned.add(statement);
                if (message.executes()) {
                    executed.add(statement);
                }
            }
        }
        return new Request(messages, isComplete, executed, mentioned);
    }

    /** An example of a request that only runs a statement of this kind, to find the plan of others. */
    public static Request running(Statement.Kind kind) {
        var execute = new Message('E', FrontendMessage.execute(""), "", List.of(Statement.of(kind, Set.of())), null);
        return of(List.of(execute, Message.plain('S', FrontendMessage.SYNC)), true);
    }

    /** The last message. */
    public Message last() {
        return messages.getLast();
    }

    /** Whether all messages have one of these types. */
    public boolean hasOnly(String types) {
        for (Message message : messages) {
            if (types.indexOf(message.type()) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether it is one Query, or extended-protocol messages and a Sync. Only then can the node add to its transaction. */
    public boolean isOneTransaction() {
        return isComplete && (hasOnly("Q") || hasOnly("PBDECHS"));
    }

    /** Whether it ends with ReadyForQuery also after an error. PostgreSQL then skips a Query or FunctionCall that follows the failed message. */
    public boolean isAlwaysAnswered() {
        return isComplete && (last().type() == 'S' || hasOnly("QFCHdcf"));
    }

    /** Whether it binds a statement that calls a function. PostgreSQL runs an IMMUTABLE one then, which may write through another. */
    public boolean bindsCall() {
        return messages.stream()
                .filter(message -> message.type() == 'B')
                .flatMap(message -> message.statements().stream())
                .anyMatch(statement -> !statement.routines().isEmpty());
    }

    /** Whether it only prepares or describes statements, and the client waits for the answers without a Sync. */
    public boolean isFlushedPreparation() {
        return last().type() == 'H' && hasOnly("PDCH");
    }

    /** About the memory that it uses. */
    public long heapBytes() {
        long bytes = 0;
        for (Message message : messages) {
            bytes += message.heapBytes();
        }
        return bytes;
    }

    /** The memory of the prepared statements with a name that it defines; 0 if there is none. */
    public long definedBytes() {
        long bytes = 0;
        for (Message message : messages) {
            if (message.prepared() != null && !"".equals(message.name())) {
                bytes += message.prepared().heapBytes();
            }
        }
        for (Statement statement : executed) {
            bytes += statement.kind() == Statement.Kind.PREPARE ? statement.heapBytes() : 0;
        }
        return bytes;
    }

    /** Whether it runs {@code SHOW omnisql.applied_index}. */
    public boolean showsAppliedIndex() {
        for (Statement statement : executed) {
            if (statement.kind() == Statement.Kind.SHOW
                    && statement.name().equals(ClientSettings.PREFIX + ClientSettings.APPLIED_INDEX)) {
                return true;
            }
        }
        return false;
    }

    /** This part with a Sync in place of its last message. */
    public Request synced() {
        List<Message> synced = new ArrayList<>(messages);
        synced.set(synced.size() - 1, Message.plain('S', FrontendMessage.SYNC));
        return of(synced, true);
    }

    /** Whether its first message drops the unnamed statement. */
    public boolean replacesUnnamedStatement() {
        Message first = messages.getFirst();
        return first.type() == 'Q' || (first.type() == 'P' && "".equals(first.name()));
    }
}
